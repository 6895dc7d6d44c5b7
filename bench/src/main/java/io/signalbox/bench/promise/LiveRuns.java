package io.signalbox.bench.promise;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.promise.ClusterAccess.Persistence;
import io.signalbox.bench.promise.ClusterAccess.Response;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.OpenWait.Kind;
import io.signalbox.bench.promise.Order.Payment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Follows the runs and the chat of one caller on real nodes. It learns of runs from replies, from
 * the caller's list of runs and from their parents, because the list alone follows with a delay.
 */
final class LiveRuns {
  private static final Set<String> ENDED = Set.of("completed", "faulted", "cancelled");

  private final LiveAccounts accounts;
  private final int caller;
  private final Entrance entrance;

  /** Whether each run is known to have ended, together with all its calls. */
  private final Map<String, Boolean> runs = new ConcurrentSkipListMap<>();

  private final Map<String, Optional<Payment>> payments = new HashMap<>();
  private final Map<String, String> tasks = new ConcurrentSkipListMap<>();
  private volatile boolean hasAsked;
  private volatile boolean hasLostAnswer;

  /** The held calls of a caller, and the work that has not ended. */
  record Look(List<OpenWait> waits, List<String> unfinished) {}

  LiveRuns(LiveAccounts accounts, int caller) {
    this.accounts = accounts;
    this.caller = caller;
    this.entrance = accounts.resources().setup().callers().get(caller);
  }

  /** Records that the caller sends a request that may start or continue work. */
  void expectWork() {
    hasAsked = true;
  }

  /** Records that a message may still be on its way. */
  void expectLateWork() {
    hasLostAnswer = true;
  }

  boolean hasLostAnswer() {
    return hasLostAnswer;
  }

  void add(String run) {
    if (!run.isEmpty()) {
      runs.put(run, false);
    }
  }

  Collection<String> ids() {
    return List.copyOf(runs.keySet());
  }

  /** Returns the task of a call whose outcome is unknown. */
  String task(String call) {
    return tasks.getOrDefault(call, "");
  }

  boolean hasAsked() {
    return hasAsked;
  }

  /** Spares the requests if the last look found that all known runs had ended. */
  Look lookUnlessQuiet() {
    return runs.isEmpty() || runs.containsValue(false) || entrance == Entrance.MCP
        ? look()
        : new Look(List.of(), List.of());
  }

  synchronized Look look() {
    Look look = new Look(new ArrayList<>(), new ArrayList<>());
    if (!hasAsked) {
      return look;
    }
    Map<String, JsonNode> chatWaits = entrance.isChat() ? readChat(look) : new HashMap<>();
    list(look);
    Set<String> seen = new HashSet<>();
    for (boolean hasMore = true; hasMore; ) {
      List<String> open = ids().stream().filter(it -> isOpen(it) && seen.add(it)).toList();
      open.forEach(it -> readRun(it, chatWaits, look));
      hasMore = !open.isEmpty();
    }
    for (JsonNode wait : chatWaits.values()) {
      String cause = wait.path("for").asText();
      if (!cause.equals("approval") && !wait.path("sent").asBoolean()) {
        look.waits()
            .add(
                new OpenWait(
                    cause.equals("confirmation") ? Kind.CONFIRMATION : Kind.OTHER,
                    caller,
                    wait.path("run").asText(),
                    wait.path("waitId").asText(),
                    "",
                    HistoryResources.payment(wait.path("tool").asText(), wait.path("arguments")),
                    List.of(),
                    false));
      }
    }
    return look;
  }

  private boolean isOpen(String run) {
    return !runs.getOrDefault(run, false);
  }

  private Map<String, JsonNode> readChat(Look look) {
    Map<String, JsonNode> waits = new LinkedHashMap<>();
    Response chat = get(accounts.key(caller), accounts.chat(caller));
    JsonNode view = chat.json();
    if (chat.code() != 404 && !view.path("status").asText().equals("idle")) {
      look.unfinished()
          .add(
              "the chat of caller %d, which %s"
                  .formatted(
                      caller, chat.isOk() ? "waits for " + view.path("waiting") : "got " + chat));
    }
    for (JsonNode wait : view.path("waiting")) {
      waits.put(wait.path("approvalId").asText(wait.path("waitId").asText()), wait);
      add(wait.path("run").asText());
    }
    return waits;
  }

  private void list(Look look) {
    String path = "/v1/runs?hidden=true&limit=500&from=" + accounts.since();
    // Without separation, the list has the runs of others too, and the newest come first.
    Response list = get(accounts.key(caller), path);
    if (!list.isOk()) {
      look.unfinished().add("the list of runs, which got " + list);
    }
    for (JsonNode run : list.json().path("items")) {
      if (run.at("/owner/principal").asText().equals(accounts.resources().principal(caller))) {
        boolean hasEnded = ENDED.contains(run.path("status").asText());
        runs.compute(
            run.path("id").asText(), (_, wasQuiet) -> hasEnded && Boolean.TRUE.equals(wasQuiet));
      }
    }
  }

  private void readRun(String id, Map<String, JsonNode> chatWaits, Look look) {
    Response answer = get(accounts.key(caller), "/v1/runs/" + ClusterAccess.encode(id));
    JsonNode run = answer.json();
    boolean hasEnded = ENDED.contains(run.path("status").asText());
    // An ended run still follows a write that it has sent, and may ask a person about it.
    if (answer.code() == 404
        || (hasEnded && run.path("waitingFor").isEmpty() && !followsWrite(id))) {
      runs.put(id, true);
      return;
    }
    for (JsonNode wait : run.path("waitingFor")) {
      String subject = wait.path("id").asText();
      switch (wait.path("kind").asText()) {
        case "approval" -> addApproval(look, id, chatWaits.getOrDefault(subject, wait), subject);
        case "outcome" -> {
          tasks.put(subject, wait.path("task").asText());
          addOutcome(look, id, subject);
        }
        case "run" -> add(subject);
        case "connection", "freeze", "quota" ->
            look.waits()
                .add(
                    new OpenWait(
                        Kind.OTHER, caller, id, "", "", Optional.empty(), List.of(), false));
        default -> {}
      }
    }
    if (!answer.isOk()) {
      look.unfinished().add("the run %s, which got %s".formatted(id, answer));
    } else if (hasEnded || entrance != Entrance.JOB || hasOpenCall(id)) {
      look.unfinished()
          .add(
              "the run %s, which is %s and waits for %s"
                  .formatted(id, run.path("status"), run.path("waitingFor")));
    }
  }

  /** A cancelled run still settles its calls, but an erased run has none. */
  private boolean followsWrite(String run) {
    return history(run).map(ReaderViews::history).stream()
        .flatMap(List::stream)
        .anyMatch(it -> it.verdict() == Evidence.Verdict.OPEN);
  }

  /** A job lasts until its client ends it, so it counts as ended when its calls have. */
  private boolean hasOpenCall(String run) {
    return history(run)
        .map(
            events ->
                ReaderViews.history(events).stream()
                        .anyMatch(it -> it.verdict() == Evidence.Verdict.OPEN)
                    || ReaderViews.hasUnsettledCall(events))
        .orElse(true);
  }

  private void addOutcome(Look look, String run, String key) {
    if (payments.getOrDefault(key, Optional.empty()).isEmpty()) {
      payments.put(key, history(run).map(it -> ReaderViews.sentCalls(it).get(key)));
    }
    Optional<Payment> payment = payments.getOrDefault(key, Optional.empty());
    if (payment.isPresent()) {
      look.waits().add(new OpenWait(Kind.OUTCOME, caller, run, "", key, payment, List.of(), true));
    }
  }

  /** An approval is read each time, because a call can be asked about again under another rule. */
  private void addApproval(Look look, String run, JsonNode wait, String id) {
    JsonNode approval =
        get(accounts.cluster().adminKey(), "/v1/approvals/" + ClusterAccess.encode(id)).json();
    Optional<Payment> payment =
        HistoryResources.payment(approval.path("tool").asText(), approval.path("arguments"));
    List<String> rules = approval.at("/terms/rules").valueStream().map(JsonNode::asText).toList();
    if (payment.isPresent()) {
      String waitId = wait.path("waitId").asText();
      boolean sent = wait.path("sent").asBoolean();
      look.waits().add(new OpenWait(Kind.APPROVAL, caller, run, waitId, id, payment, rules, sent));
    }
  }

  /** Returns the events of a run, if a node answers soon. */
  Optional<List<JsonNode>> history(String run) {
    Response answer =
        get(accounts.key(caller), "/v1/runs/" + ClusterAccess.encode(run) + "/history?limit=500");
    return Optional.of(answer.json().path("items").valueStream().toList())
        .filter(_ -> answer.isOk());
  }

  private Response get(String key, String path) {
    return accounts.cluster().send(Persistence.GLANCE, key, "GET " + path, Map.of());
  }
}
