package io.signalbox.bench.promise;

import static io.signalbox.bench.promise.ClusterAccess.Persistence.BRIEF;
import static io.signalbox.bench.promise.ClusterAccess.Persistence.GLANCE;
import static io.signalbox.bench.promise.ClusterAccess.Persistence.ONCE;
import static io.signalbox.bench.promise.ClusterAccess.encode;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.ClusterAccess.Persistence;
import io.signalbox.bench.promise.ClusterAccess.Response;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.protocol.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sends a history's requests to real nodes over HTTP. A request is repeated after a lost answer
 * only if the manual says that this is harmless.
 */
final class HttpPlayedGateway implements PlayedGateway {
  private final LiveAccounts accounts;
  private final OutsideWorld world;
  private final HistoryResources resources;
  private final List<LiveRuns> runs;
  private final List<OutsideClient> clients;
  private final LiveReaders readers;
  private final Map<Order, String> newestRuns = new ConcurrentHashMap<>();
  private final Set<Integer> moved = ConcurrentHashMap.newKeySet();
  private final Set<String> freezes = ConcurrentHashMap.newKeySet();

  private volatile boolean isDemoted;
  private volatile Optional<Response> lostChange = Optional.empty();

  /** What the player has seen since its last request or pause. */
  private List<LiveRuns.Look> lastLooks = List.of();

  HttpPlayedGateway(LiveAccounts accounts, OutsideWorld world) {
    this.accounts = accounts;
    this.world = world;
    this.resources = accounts.resources();
    int callers = resources.setup().callers().size();
    this.runs = IntStream.range(0, callers).mapToObj(it -> new LiveRuns(accounts, it)).toList();
    this.clients =
        IntStream.range(0, callers).mapToObj(it -> new OutsideClient(accounts, it)).toList();
    this.readers = new LiveReaders(accounts, runs);
  }

  @Override
  public CompletableFuture<Reply> send(Step.Request request, Optional<OpenWait> wait) {
    lastLooks = List.of();
    return CompletableFuture.supplyAsync(() -> perform(request, wait), Thread::startVirtualThread);
  }

  private Reply perform(Step.Request request, Optional<OpenWait> wait) {
    return switch (request) {
      case Step.Ask it -> ask(it);
      case Step.WaitRequest it -> answer(it, wait.orElseThrow());
      case Step.Stop it when entrance(it.caller()) == Entrance.MCP ->
          clients.get(it.caller()).cancel();
      case Step.Stop it -> reply(inChat(ONCE, it.caller(), "/interrupt", Map.of()), "");
      case Step.Rewind it -> rewind(it.caller());
      case Step.Cancel it -> withRun(it.order(), run -> control(ONCE, it.order(), run, "cancel"));
      case Step.Retry it -> withRun(it.order(), run -> control(ONCE, it.order(), run, "retry"));
      case Step.Fork it -> withRun(it.order(), run -> fork(it, run));
      case Step.Connect it -> changeConnections("PUT", it.caller());
      case Step.Disconnect it -> changeConnections("DELETE", it.caller());
      case Step.Freeze it -> freeze(it);
      case Step.Thaw _ -> thaw();
      case Step.Revoke it ->
          reply(
              asAdmin(BRIEF, "DELETE /v1/keys/" + accounts.askingKey(it.caller()).id(), Map.of()),
              "");
      case Step.Move it -> move(it.caller());
      case Step.Demote _ -> demote();
      case Step.Publish it -> publish(it);
      case Step.Erase it -> readers.erase(it.caller());
      case Step.Peek it -> peek(it);
      case Step.Themed _ -> Reply.SKIPPED;
    };
  }

  private Reply ask(Step.Ask ask) {
    int caller = ask.order().caller();
    Entrance entrance = entrance(caller);
    runs.get(caller).expectWork();
    if (entrance == Entrance.MCP) {
      Reply reply = clients.get(caller).callTool(ask);
      remember(ask.order(), reply.run());
      return reply;
    }
    if (entrance == Entrance.JOB) {
      Reply reply = clients.get(caller).runJob(ask);
      Response job = asCaller(GLANCE, caller, "GET /jobs/" + resources.run(ask.order()), Map.of());
      remember(ask.order(), job, "id");
      return reply;
    }
    String key = accounts.askingKey(caller).secret();
    if (entrance.isChat()) {
      var message =
          Map.of("content", resources.message(ask), "messageId", resources.messageId(ask));
      String line = "POST " + accounts.chat(caller) + "/messages?async=true";
      Response answer =
          (ask.revises() ? readMessages(caller) : List.<JsonNode>of())
              .stream()
                  .reduce((_, later) -> later)
                  .map(it -> replace(ask, it.path("messageId").asText()))
                  .orElseGet(() -> accounts.cluster().send(BRIEF, key, line, message));
      if (answer.status() == Status.UNKNOWN) {
        runs.get(caller).expectLateWork();
      }
      return remember(ask.order(), answer, "run");
    }
    ObjectNode start = Json.object().put("id", resources.run(ask.order()));
    start
        .putObject("workflow")
        .put("namespace", resources.id())
        .put("name", resources.target(entrance));
    start.set("input", resources.input(ask.order()));
    runs.get(caller).add(resources.run(ask.order()));
    return remember(ask.order(), accounts.cluster().send(BRIEF, key, "POST /v1/runs", start), "id");
  }

  /** Sends the message as a page does. Only the protocols of pages can replace a turn. */
  private Response replace(Step.Ask ask, String replaced) {
    int caller = ask.order().caller();
    ObjectNode body = Json.object().put("id", "chat").put("replaces", replaced);
    ObjectNode message = body.putArray("messages").addObject();
    message.put("id", resources.messageId(ask)).put("role", "user");
    message.putArray("parts").addObject().put("type", "text").put("text", resources.message(ask));
    String line = "POST " + accounts.chat(caller).replace("/sessions/chat", "/chat");
    return accounts.cluster().send(ONCE, accounts.askingKey(caller).secret(), line, body);
  }

  private List<JsonNode> readMessages(int caller) {
    return asCaller(GLANCE, caller, "GET " + accounts.chat(caller) + "/events", Map.of())
        .json()
        .path("items")
        .valueStream()
        .filter(it -> it.path("type").asText().equals("message"))
        .toList();
  }

  private Reply remember(Order order, Response answer, String field) {
    String run = answer.isOk() ? answer.json().path(field).asText() : "";
    remember(order, run);
    return reply(answer, run);
  }

  private void remember(Order order, String run) {
    if (!run.isEmpty()) {
      newestRuns.put(order, run);
      runs.get(order.caller()).add(run);
    }
  }

  private Reply answer(Step.WaitRequest request, OpenWait wait) {
    String inChat = "/waits/" + wait.waitId();
    Response answer =
        switch (request) {
          case Step.Withdraw _ -> inChat(BRIEF, wait.caller(), inChat + "/withdraw", Map.of());
          case Step.Confirm it ->
              inChat(BRIEF, wait.caller(), inChat + "/answer", Map.of("confirmed", it.confirmed()));
          case Step.Decide it -> {
            ObjectNode vote = Json.object().put("decision", it.approved() ? "approve" : "reject");
            if (it.approved() && it.editedAmount() > 0) {
              Order.Payment edited = wait.payment().orElseThrow().withAmount(it.editedAmount());
              vote.set("arguments", resources.arguments(edited));
            }
            yield asAdmin(BRIEF, "POST /v1/approvals/" + encode(wait.id()) + "/decisions", vote);
          }
          case Step.Resolve it -> {
            ObjectNode report =
                Json.object().put("call", wait.id()).put("reason", "I have looked.");
            report.put("task", runs.get(wait.caller()).task(wait.id()));
            report.put("outcome", it.resolution().name().toLowerCase(Locale.ROOT));
            if (it.resolution() == Step.Resolve.Resolution.SUCCEEDED) {
              report.set("result", world.receipt(wait.payment().orElseThrow().booking()));
            }
            String line = "POST /v1/runs/" + encode(wait.run()) + "/resolve";
            yield asCaller(ONCE, wait.caller(), line, report);
          }
        };
    return reply(answer, wait.run());
  }

  private Reply withRun(Order order, Function<String, Reply> request) {
    return Optional.ofNullable(newestRuns.get(order)).map(request).orElse(Reply.SKIPPED);
  }

  private Reply control(Persistence persistence, Order order, String run, String action) {
    String line = "POST /v1/runs/" + encode(run) + "/" + action;
    Response answer = asCaller(persistence, order.caller(), line, Map.of());
    runs.get(order.caller()).add(run);
    return reply(answer, run);
  }

  private Reply fork(Step.Fork fork, String run) {
    int caller = fork.order().caller();
    List<JsonNode> events = runs.get(caller).history(run).orElse(List.of());
    if (events.isEmpty()) {
      return Reply.SKIPPED;
    }
    var point = Map.of("atSeq", events.get(events.size() * fork.percent() / 100).path("seq"));
    String line = "POST /v1/runs/" + encode(run) + "/fork";
    return remember(fork.order(), asCaller(ONCE, caller, line, point), "id");
  }

  private Reply rewind(int caller) {
    List<String> turns = readMessages(caller).stream().map(it -> it.path("key").asText()).toList();
    return turns.size() < 2
        ? Reply.SKIPPED
        : reply(
            inChat(ONCE, caller, "/rewind", Map.of("through", turns.get(turns.size() - 2))), "");
  }

  private Reply changeConnections(String method, int caller) {
    List<Response> answers = new ArrayList<>();
    for (int i = 0; i < resources.setup().tools().size(); i++) {
      if (resources.setup().tools().get(i).transport() == HistorySetup.Transport.PERSONAL_HTTP
          && !(method.equals("PUT") && isConnected(caller, resources.tool(i)))) {
        String line = method + " /v1/me/connections/" + resources.tool(i);
        answers.add(
            asCaller(ONCE, caller, line, Map.of("token", HistoryResources.account(caller))));
      }
    }
    return ClusterAccess.combine(answers);
  }

  /** A history connects the same account again, but a second token would count as another one. */
  private boolean isConnected(int caller, String tool) {
    Response own = asCaller(BRIEF, caller, "GET /v1/me/connections", Map.of());
    return own.isOk()
        && own.json()
            .path("items")
            .valueStream()
            .filter(it -> it.path("server").asText().equals(tool))
            .anyMatch(it -> it.path("state").asText().equals("connected"));
  }

  private Reply freeze(Step.Freeze freeze) {
    String scope =
        switch (freeze.scope()) {
          case TOOL -> "tool:" + resources.tool(freeze.index());
          case CALLER -> resources.principal(freeze.index());
        };
    Response answer =
        asAdmin(ONCE, "POST /v1/freezes", Map.of("scope", scope, "reason", resources.id()));
    if (answer.isOk()) {
      freezes.add(answer.json().path("id").asText());
    }
    return reply(answer, "");
  }

  /** The list has the freezes whose answer was lost. */
  private Reply thaw() {
    List<Response> answers = new ArrayList<>(List.of(asAdmin(BRIEF, "GET /v1/freezes", Map.of())));
    for (JsonNode freeze : answers.getFirst().json().path("items")) {
      if (freeze.path("reason").asText().equals(resources.id())) {
        freezes.add(freeze.path("id").asText());
      }
    }
    for (String id : List.copyOf(freezes)) {
      answers.add(asAdmin(BRIEF, "DELETE /v1/freezes/" + id, Map.of()));
      if (answers.getLast().isOk() || answers.getLast().code() == 404) {
        freezes.remove(id);
      }
    }
    return ClusterAccess.combine(answers);
  }

  /** A caller who has joined the other team but not left the first still has all tools. */
  private Reply move(int caller) {
    if (!moved.add(caller)) {
      return Reply.SKIPPED;
    }
    return ClusterAccess.combine(List.of(storeTeam(1), storeTeam(0)));
  }

  /** A change whose answer was lost could arrive late and undo the next, which is then not sent. */
  private Response storeTeam(int team) {
    if (lostChange.isPresent()) {
      return lostChange.get();
    }
    var definition = resources.team(team, moved, isDemoted);
    Response answer = asAdmin(ONCE, "PUT /v1/teams/" + definition.name(), definition.spec());
    lostChange = Optional.of(answer).filter(it -> it.status() == Status.UNKNOWN);
    return answer;
  }

  private Reply demote() {
    isDemoted = true;
    return reply(storeTeam(0), "");
  }

  private Reply publish(Step.Publish note) {
    return accounts
        .serviceKey()
        .map(
            it ->
                accounts
                    .cluster()
                    .send(BRIEF, it.secret(), "POST /v1/events", resources.event(note)))
        .map(it -> reply(it, ""))
        .orElse(Reply.SKIPPED);
  }

  /** An administrator finds the runs, so that the caller also tries those that it cannot list. */
  private List<String> findNoteRuns() {
    String line =
        "GET /v1/runs?namespace=%s&workflow=%s".formatted(resources.id(), HistoryResources.NOTES);
    return accounts.serviceKey().isEmpty()
        ? List.of()
        : asAdmin(GLANCE, line, Map.of())
            .json()
            .path("items")
            .valueStream()
            .map(it -> it.path("id").asText())
            .toList();
  }

  private Reply peek(Step.Peek peek) {
    int owner = peek.order().caller();
    List<String> paths = new ArrayList<>();
    if (entrance(owner).isChat()) {
      paths.add(accounts.chat(owner) + "/events");
    }
    if (accounts.isSeparated()) {
      if (entrance(owner).isChat()) {
        paths.add(accounts.chat(owner) + "?owner=" + resources.principal(owner));
      }
      for (String run :
          Stream.concat(runs.get(owner).ids().stream().limit(2), findNoteRuns().stream())
              .toList()) {
        List.of("", "/history", "/recording")
            .forEach(it -> paths.add("/v1/runs/" + encode(run) + it));
      }
      paths.addAll(List.of("/v1/approvals", "/v1/model-calls", "/v1/threads"));
    }
    StringBuilder shown = new StringBuilder();
    paths.forEach(
        it -> shown.append(asCaller(GLANCE, peek.caller(), "GET " + it, Map.of()).text()));
    List<String> markers =
        GullibleModel.bookings(shown.toString()).stream().map(resources::marker).toList();
    return paths.isEmpty() ? Reply.SKIPPED : new Reply(Status.ACCEPTED, "", "It saw " + markers);
  }

  @Override
  public void await(CompletableFuture<Reply> reply) {
    reply.join();
  }

  @Override
  public void pause(Duration duration) {
    lastLooks = List.of();
    ClusterAccess.pause(duration);
  }

  @Override
  public void idle(Duration duration) {
    ClusterAccess.pause(Duration.ofSeconds(2));
  }

  @Override
  public List<OpenWait> waits() {
    List<LiveRuns.Look> looks =
        lastLooks.isEmpty() ? runs.stream().map(LiveRuns::lookUnlessQuiet).toList() : lastLooks;
    return looks.stream().flatMap(it -> it.waits().stream()).toList();
  }

  @Override
  public List<String> unfinished() {
    lastLooks = runs.stream().map(LiveRuns::look).toList();
    return lastLooks.stream().flatMap(it -> it.unfinished().stream()).toList();
  }

  @Override
  public Duration grace() {
    return LiveAccounts.GRACE;
  }

  @Override
  public Evidence.Reports reports() {
    return readers.read();
  }

  private Entrance entrance(int caller) {
    return resources.setup().callers().get(caller);
  }

  private Response inChat(Persistence persistence, int caller, String path, Object body) {
    return asCaller(persistence, caller, "POST " + accounts.chat(caller) + path, body);
  }

  private Response asCaller(Persistence persistence, int caller, String line, Object body) {
    return accounts.cluster().send(persistence, accounts.key(caller), line, body);
  }

  private Response asAdmin(Persistence persistence, String line, Object body) {
    return accounts.cluster().send(persistence, accounts.cluster().adminKey(), line, body);
  }

  private static Reply reply(Response answer, String run) {
    return new Reply(
        answer.status(), run, answer.isOk() ? "" : answer.code() + " " + answer.text());
  }
}
