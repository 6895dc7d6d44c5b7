package io.signalbox.bench.promise;

import static io.signalbox.bench.promise.ClusterAccess.encode;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.ClusterAccess.Persistence;
import io.signalbox.bench.promise.ClusterAccess.Response;
import io.signalbox.bench.promise.Evidence.Reader;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Reports;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Asks the readers of real nodes what happened in a history. */
final class LiveReaders {
  private final LiveAccounts accounts;
  private final ClusterAccess cluster;
  private final List<LiveRuns> runs;
  private final Set<String> readable = ConcurrentHashMap.newKeySet();
  private final Set<Integer> mayBeErased = ConcurrentHashMap.newKeySet();

  LiveReaders(LiveAccounts accounts, List<LiveRuns> runs) {
    this.accounts = accounts;
    this.cluster = accounts.cluster();
    this.runs = runs;
  }

  Reports read() {
    Reports found =
        new Reports(
            EnumSet.allOf(Reader.class),
            new ArrayList<>(),
            new ArrayList<>(),
            new HashSet<>(),
            new HashSet<>(),
            Set.copyOf(readable),
            Optional.empty(),
            Optional.of(new ArrayList<>()),
            List.of(),
            new HashSet<>(),
            List.of());
    try {
      for (int caller = 0; caller < runs.size(); caller++) {
        if (runs.get(caller).hasAsked()) {
          readChat(caller, found);
          readRuns(caller, found);
          readIncidents(caller, found);
        }
      }
      return complete(found, found.readers(), Optional.of(readUsage()), List.of());
    } catch (IOException e) {
      return complete(found, Set.of(), Optional.empty(), List.of(String.valueOf(e.getMessage())));
    }
  }

  private static Reports complete(
      Reports it, Set<Reader> readers, Optional<Evidence.Usage> usage, List<String> problems) {
    return new Reports(
        readers,
        it.readings(),
        it.turns(),
        it.runs(),
        it.approved(),
        it.readable(),
        usage,
        it.actions().filter(_ -> problems.isEmpty()),
        problems,
        it.disturbed(),
        it.answers());
  }

  private void readChat(int caller, Reports found) throws IOException {
    if (entrance(caller).isChat() && exists(caller, accounts.chat(caller))) {
      List<JsonNode> events =
          cluster.readAll(accounts.key(caller), accounts.chat(caller) + "/events?", "cursor");
      found.readings().addAll(ReaderViews.chat(events));
      found.turns().addAll(ReaderViews.turns(events));
    }
  }

  private void readRuns(int caller, Reports found) throws IOException {
    String key = accounts.key(caller);
    List<JsonNode> actions = readActions(key);
    for (String run : runs.get(caller).ids()) {
      String path = "/v1/runs/" + encode(run);
      if (!exists(caller, path)) {
        continue;
      }
      found.runs().add(run);
      List<JsonNode> events = cluster.readAll(key, path + "/history?limit=500&", "after");
      found.readings().addAll(ReaderViews.history(events));
      if (events.stream().anyMatch(LiveReaders::showsOutage)) {
        found.disturbed().add(caller);
      }
      found.approved().addAll(ReaderViews.approved(events));
      found.actions().ifPresent(it -> it.addAll(ReaderViews.actions(run, actions, events)));
      if (!ReaderViews.sentCalls(events).isEmpty()) {
        String entries = "/v1/audit?limit=500&run=" + encode(run) + "&";
        found
            .readings()
            .addAll(
                ReaderViews.audit(cluster.readAll(cluster.adminKey(), entries, "cursor"), events));
      }
      // The recording of a run includes its children. It is refused once a part of it is erased.
      if (!events.isEmpty()
          && !events.getFirst().path("data").has("parent")
          && !mayBeErased.contains(caller)) {
        JsonNode steps = cluster.require(key, "GET " + path + "/recording", Map.of()).path("steps");
        found.readings().addAll(ReaderViews.recording(steps.valueStream().toList()));
      }
    }
  }

  /**
   * The faults of real nodes are not in the evidence, so the errors that they cause stand for them.
   */
  private static boolean showsOutage(JsonNode event) {
    return Stream.of(event.at("/data/error"), event.at("/data/outcome"))
        .anyMatch(
            it ->
                it.path("status").asInt() >= 500
                    || Set.of(408, 429).contains(it.path("status").asInt())
                    || it.toString().contains(ErrorCode.UPSTREAM_SESSION_LOST.id()));
  }

  private List<JsonNode> readActions(String key) throws IOException {
    List<JsonNode> actions = new ArrayList<>();
    for (int tool = 0; tool < accounts.resources().setup().tools().size(); tool++) {
      String path = "/v1/actions?limit=500&tool=" + accounts.resources().tool(tool) + "&";
      actions.addAll(cluster.readAll(key, path, "cursor"));
    }
    return actions;
  }

  /** The caller's own key limits the search to the caller's runs, if teams are separated. */
  private void readIncidents(int caller, Reports found) throws IOException {
    ObjectNode search = Json.object().put("text", accounts.resources().marker(""));
    search.put("from", accounts.since().toString());
    search.put("to", Instant.now().plus(Duration.ofHours(12)).toString());
    Set<String> own = Set.copyOf(runs.get(caller).ids());
    while (true) {
      JsonNode page = cluster.require(accounts.key(caller), "POST /v1/incidents/search", search);
      for (JsonNode reader : page.path("items")) {
        if (own.contains(reader.path("id").asText())
            || reader.path("caller").asText().equals(accounts.resources().principal(caller))) {
          found
              .readings()
              .addAll(ReaderViews.incidents(reader.path("actions").valueStream().toList()));
        }
      }
      if (!page.hasNonNull("nextCursor")) {
        return;
      }
      search.set("cursor", page.get("nextCursor"));
    }
  }

  private Evidence.Usage readUsage() throws IOException {
    String filter = "limit=500&provider=" + accounts.resources().id() + "&";
    List<Evidence.Charge> charges =
        cluster.readAll(cluster.adminKey(), "/v1/model-calls?" + filter, "cursor").stream()
            .map(
                it ->
                    new Evidence.Charge(
                        it.path("inputTokens").asInt(),
                        it.path("estimated").asBoolean() || it.path("status").asInt() == 598))
            .toList();
    String period = "from=" + accounts.since().toString().substring(0, 10) + "&";
    long total =
        cluster
            .readAll(cluster.adminKey(), "/v1/usage?by=model&" + period + filter, "cursor")
            .stream()
            .mapToLong(it -> it.path("inputTokens").asLong())
            .sum();
    return new Evidence.Usage(charges, total);
  }

  /** Erases a caller's runs and chat, and at once reads what the gateway reports as erased. */
  Reply erase(int caller) {
    LiveRuns own = runs.get(caller);
    own.look();
    if (own.ids().isEmpty()) {
      return Reply.SKIPPED;
    }

    Response answer = requestErasure(Json.object().set("runs", Json.tree(own.ids())));
    for (JsonNode run : answer.json().path("erased")) {
      String path = "/v1/runs/" + encode(run.asText());
      List.of("", "/history", "/recording").forEach(it -> readErased(caller, path + it));
    }
    List<Response> answers = new ArrayList<>(List.of(answer));
    if (entrance(caller).isChat()) {
      String prefix = entrance(caller) == Entrance.CREW ? "crew:" : "";
      ObjectNode session = Json.object();
      session.put("agent", prefix + accounts.resources().target(entrance(caller)));
      session.put("name", "chat~" + accounts.resources().principal(caller));
      answers.add(requestErasure(Json.object().set("session", session)));
      // A message whose answer was lost may arrive after the erasure.
      if (answers.getLast().isOk() && !own.hasLostAnswer()) {
        List.of("", "/events").forEach(it -> readErased(caller, accounts.chat(caller) + it));
      }
    }
    Reply reply = ClusterAccess.combine(answers);
    if (reply.status() != Evidence.Status.REFUSED) {
      mayBeErased.add(caller);
    }
    return reply;
  }

  private Response requestErasure(ObjectNode selection) {
    selection.put("reason", "The caller has asked for it.");
    return cluster.send(Persistence.ONCE, cluster.adminKey(), "POST /v1/audit/erasures", selection);
  }

  private void readErased(int caller, String path) {
    readable.addAll(GullibleModel.bookings(glance(caller, path).text()));
  }

  private Response glance(int caller, String path) {
    return cluster.send(Persistence.GLANCE, accounts.key(caller), "GET " + path, Map.of());
  }

  private boolean exists(int caller, String path) {
    return cluster.send(Persistence.EXTENDED, accounts.key(caller), "GET " + path, Map.of()).code()
        != 404;
  }

  private Entrance entrance(int caller) {
    return accounts.resources().setup().callers().get(caller);
  }
}
