package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.OneTask;
import io.signalbox.http.runs.Reach;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.Sessions;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Names;
import io.signalbox.http.wire.Pages;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Abilities;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.AgentDefinition.Limits;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.view.ViewQuery;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The routes for defining agents, inspecting their sessions and sending them messages. */
final class AgentRoutes {
  private static final Pattern MODEL = Pattern.compile("[a-z0-9-]+/.+");

  private static final Pattern OWNER = Pattern.compile("user:\\S{1,128}");

  private static final int MOST_LISTED = 200;

  private final Rooms rooms;
  private final Named agents;
  private final Sessions sessions;
  private final OneTask oneTask;

  AgentRoutes(Rooms rooms, Sessions sessions, OneTask oneTask) {
    this.rooms = rooms;
    this.agents = new Named(rooms, "agent");
    this.sessions = sessions;
    this.oneTask = oneTask;
  }

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/v1/agents", agents::list),
        Endpoint.get("/v1/agents/{name}", agents::get),
        Endpoint.put("/v1/agents/{name}", this::put),
        Endpoint.delete("/v1/agents/{name}", agents::delete),
        Endpoint.get("/v1/agents/{name}/sessions", this::sessions),
        Endpoint.get("/v1/agents/{name}/sessions/{session}", this::session),
        Endpoint.post("/v1/agents/{name}/sessions/{session}/messages", this::message)
            .needs("agent:{name}:message"));
  }

  private CompletionStage<Answer> put(Call call) {
    String name = Names.take("agent", call.path("name"));
    AgentDefinition agent = agent(name, Fields.of(call.json()));
    // Without this check, any caller that may write agents could read every memory scope through
    // one.
    Stream.concat(
            agent.abilities().memory().stream()
                .filter(MemoryScope::isName)
                .flatMap(it -> Stream.of(it + ":read", it + ":write")),
            agent.abilities().knowledge().stream().map(it -> MemoryScope.KNOWLEDGE + it + ":read"))
        .map(it -> "memory:" + it)
        .filter(it -> !call.by().rights().everywhere(it))
        .findFirst()
        .ifPresent(
            it -> {
              throw Problem.notPermitted(it);
            });
    Named guardrails = new Named(rooms, "guardrail");
    return CompletableFuture.allOf(
            agent.abilities().guardrails().stream()
                .map(it -> guardrails.find(call, it).toCompletableFuture())
                .toArray(CompletableFuture[]::new))
        .thenCompose(
            _ ->
                rooms
                    .catalog()
                    .ask(
                        CatalogReply.Kept.class,
                        to ->
                            new CatalogCommand.PutAgent(
                                call.tenant(), agent, Json.tree(agent), to)))
        .thenApply(agents::kept);
  }

  private static AgentDefinition agent(String name, Fields fields) {
    Named.header(fields, name);
    String model = fields.need("model");
    fields.matching(
        "model", MODEL, "must be of the form provider/model, such as openai/gpt-5-mini");
    Limits limits = fields.object("limits").isPresent() ? limits(fields) : Limits.STANDARD;
    AgentDefinition agent =
        new AgentDefinition(
            name,
            fields.text("role").orElse(""),
            fields.text("goal").orElse(""),
            fields.text("instructions").orElse(""),
            model,
            fields.texts("tools"),
            fields.object("outputSchema"),
            limits,
            fields.any("script"),
            fields.matching("owner", OWNER, "must be user:ID"),
            abilities(fields));
    fields.check();
    return agent;
  }

  private static Limits limits(Fields fields) {
    Fields inside = fields.inside("limits");
    return new Limits(
        inside.integer("modelCalls", Limits.STANDARD.modelCalls(), 1, 100),
        inside.integer("maxOutputTokens", Limits.STANDARD.maxOutputTokens(), 1, 1_000_000),
        most(inside, "hops", 0, 100),
        most(inside, "tokens", 1, Integer.MAX_VALUE),
        inside.number("money", 0, 1e9),
        most(inside, "repairs", 0, 10));
  }

  private static Optional<Integer> most(Fields limits, String name, int least, int most) {
    return limits.any(name).map(_ -> limits.integer(name, least, least, most));
  }

  private static Abilities abilities(Fields fields) {
    Predicate<String> name = Names.FORM.asMatchPredicate();
    Predicate<String> pattern = it -> name.test(it.replace('*', 'x'));
    List<String> memory =
        all(
            fields,
            "memory",
            it ->
                MemoryScope.OWN.contains(it)
                    || (MemoryScope.isName(it)
                        && !it.startsWith(MemoryScope.KNOWLEDGE)
                        && !it.startsWith("person:")),
            "scopes, each one of "
                + MemoryScope.OWN
                + " or KIND:NAME, excluding scopes of a person");
    Optional<String> record = fields.text("record");
    record
        .filter(it -> !memory.contains(it))
        .ifPresent(_ -> fields.fault("record", "must be one of the scopes in memory"));
    return new Abilities(
        all(fields, "fallbacks", MODEL.asMatchPredicate(), "names of the form provider/model"),
        all(fields, "handoffs", name, "names"),
        all(fields, "messages", pattern, "names or patterns"),
        all(fields, "topics", pattern, "names or patterns"),
        memory,
        record,
        all(fields, "knowledge", name, "names"),
        all(fields, "guardrails", name, "names"),
        fields
            .object("window")
            .map(_ -> fields.inside("window"))
            .map(
                it ->
                    new Abilities.Window(
                        it.integer("exchanges", Abilities.Window.USUAL.exchanges(), 1, 100),
                        it.flag("summarise", false),
                        it.flag("pin", false))),
        fields.any("whenBusy").map(_ -> fields.choice("whenBusy", Abilities.WHEN_BUSY)),
        fields.flag("planning", false),
        fields.flag("stream", false),
        fields.flag("stopLoops", false));
  }

  private static List<String> all(Fields fields, String name, Predicate<String> fits, String what) {
    List<String> all = fields.texts(name);
    if (all.size() > MOST_LISTED || !all.stream().allMatch(fits)) {
      fields.fault(name, "must have at most " + MOST_LISTED + " " + what);
    }
    return all;
  }

  private CompletionStage<Answer> sessions(Call call) {
    String agent = Names.seek("agent", call.path("name"));
    String ending = Reach.session(call, agent, "");
    int limit = Pages.limit(call);
    return rooms
        .views()
        .ask(
            ViewQuery.Reply.Sessions.class,
            to ->
                new ViewQuery.ListSessions(
                    call.tenant(), agent, ending, limit, Pages.cursor(call), to))
        .thenApply(Answer::ok);
  }

  private CompletionStage<Answer> session(Call call) {
    String agent = Names.seek("agent", call.path("name"));
    String session = Names.seek("session", call.path("session"));
    return sessions
        .get(new SessionId(call.tenant(), agent, Reach.session(call, agent, session)))
        .thenApply(
            view -> {
              if (view.transcript().isEmpty() && view.status().equals("idle")) {
                throw Problem.notFound("This session has no messages.")
                    .withCode(ErrorCode.SESSION_NOT_FOUND);
              }
              return Answer.ok(view);
            });
  }

  private CompletionStage<Answer> message(Call call) {
    String agent = Names.seek("agent", call.path("name"));
    String session = Names.take("session", call.path("session"));
    Fields fields = Fields.of(call.json());
    String content = fields.need("content");
    Optional<JsonNode> data = fields.any("data");
    fields.check();
    ObjectNode input = Json.object().put("agent", agent).put("message", content);
    input.put("session", Reach.session(call, agent, session));
    input.set("data", data.orElseGet(Json::object));
    return agents
        .find(call, agent)
        .thenCompose(_ -> oneTask.run(call, "ask-agent", input, run -> reply(run, session)));
  }

  private static Answer reply(RunView run, String session) {
    ObjectNode body = Json.object();
    body.set("reply", run.output().orElseGet(Json::object));
    return Answer.ok(body.put("session", session).put("run", run.id()));
  }
}
