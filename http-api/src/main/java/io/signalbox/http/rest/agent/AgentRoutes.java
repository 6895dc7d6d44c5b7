package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.AgentSessionClient;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.http.runs.SingleTaskRunner;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.agent.AgentCapabilities.Window;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.AgentDefinition.Limits;
import io.signalbox.protocol.agent.AgentModelOptions;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.view.ViewQuery;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The routes for defining agents, inspecting their sessions and sending them messages. */
public final class AgentRoutes {
  private static final Pattern MODEL = Pattern.compile("[a-z0-9-]+/.+");

  private static final Pattern OWNER = Pattern.compile("user:\\S{1,128}");

  private static final int MAX_LIST_SIZE = 200;

  private final ModuleClients modules;
  private final NamedResourceHandler agents;
  private final AgentSessionClient sessions;
  private final SingleTaskRunner taskRunner;
  private final SessionLocator locator;

  public AgentRoutes(
      ModuleClients modules,
      AgentSessionClient sessions,
      SessionLocator locator,
      SingleTaskRunner taskRunner) {
    this.locator = locator;
    this.modules = modules;
    this.agents = new NamedResourceHandler(modules, "agent");
    this.sessions = sessions;
    this.taskRunner = taskRunner;
  }

  public List<HttpEndpoint> endpoints() {
    Stream<HttpEndpoint> own =
        Stream.of(
            HttpEndpoint.get("/v1/agents", agents::list),
            HttpEndpoint.get("/v1/agents/{name}", agents::get),
            HttpEndpoint.put("/v1/agents/{name}", this::put),
            HttpEndpoint.delete("/v1/agents/{name}", agents::delete),
            HttpEndpoint.get("/v1/agents/{name}/sessions", this::listSessions)
                .ownWithoutPermission(),
            HttpEndpoint.get(
                    "/v1/agents/{name}/sessions/{session}", HttpEndpoint.blocking(this::getSession))
                .ownWithoutPermission(),
            HttpEndpoint.post("/v1/agents/{name}/sessions/{session}/messages", this::sendMessage)
                .requiresPermission("agent:{name}:message"));
    return Stream.concat(own, new AgentVersionRoutes(modules, this::put).endpoints().stream())
        .toList();
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    return save(modules, call, ResourceNames.requireValid("agent", call.path("name")), call.json())
        .thenApply(agents::storedResponse);
  }

  /** Checks a definition and its author, and sends it to the catalog. */
  public static CompletionStage<CatalogReply.Saved> save(
      ModuleClients modules, ApiCall call, String name, JsonNode definition) {
    return new NamedResourceHandler(modules, "agent")
        .readDefinition(call, name, definition)
        .thenCompose(fields -> store(modules, call, parseAgent(name, fields)));
  }

  private static CompletionStage<CatalogReply.Saved> store(
      ModuleClients modules, ApiCall call, AgentDefinition agent) {
    AgentDelegationCheck.findMissing(agent, call.caller().rights())
        .ifPresent(
            it -> {
              throw ProblemException.notPermitted(
                  it.permission(),
                  "An agent can use only what its author may use: /%s needs the permission %s. Ask an administrator for the permission, or change the definition."
                      .formatted(it.field(), it.permission()));
            });
    NamedResourceHandler guardrails = new NamedResourceHandler(modules, "guardrail");
    return CompletableFuture.allOf(
            agent.abilities().guardrails().stream()
                .map(it -> guardrails.find(call, it).toCompletableFuture())
                .toArray(CompletableFuture[]::new))
        .thenCompose(
            _ ->
                modules
                    .catalogFor(call)
                    .ask(
                        CatalogReply.Saved.class,
                        replyTo ->
                            new CatalogCommand.PutAgent(
                                call.tenant(),
                                agent,
                                Json.tree(agent),
                                call.caller().rights(),
                                Optional.of(call.caller().id()),
                                replyTo)));
  }

  private static AgentDefinition parseAgent(String name, JsonFieldReader fields) {
    NamedResourceHandler.validateCommonFields(fields, name);
    fields.ignore("author", "current", "restoredVersion");
    String model = fields.requiredText("model");
    fields.matching(
        "model", MODEL, "must be of the form provider/model, such as openai/gpt-5-mini");
    Limits limits = fields.object("limits").isPresent() ? parseLimits(fields) : Limits.STANDARD;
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
            parseAbilities(fields));
    fields.validate();
    return agent;
  }

  private static Limits parseLimits(JsonFieldReader fields) {
    JsonFieldReader limitFields = fields.nestedObject("limits");
    return new Limits(
        limitFields.integer("modelCalls", Limits.STANDARD.modelCalls(), 1, 100),
        limitFields.integer("maxOutputTokens", Limits.STANDARD.maxOutputTokens(), 1, 1_000_000),
        optionalInteger(limitFields, "hops", 0, 100),
        optionalInteger(limitFields, "tokens", 1, Integer.MAX_VALUE),
        limitFields.number("money", 0, 1e9),
        optionalInteger(limitFields, "repairs", 0, 10));
  }

  private static Optional<Integer> optionalInteger(
      JsonFieldReader limits, String name, int min, int max) {
    return limits.any(name).map(_ -> limits.integer(name, min, min, max));
  }

  private static AgentCapabilities parseAbilities(JsonFieldReader fields) {
    Predicate<String> name = ResourceNames.PATTERN.asMatchPredicate();
    Predicate<String> pattern = it -> name.test(it.replace('*', 'x'));
    List<String> memory =
        validatedList(
            fields,
            "memory",
            it ->
                MemoryScope.RELATIVE_KINDS.contains(it)
                    || (MemoryScope.isValidName(it)
                        && !it.startsWith(MemoryScope.KNOWLEDGE)
                        && !it.startsWith("person:")),
            "scopes, each one of "
                + MemoryScope.RELATIVE_KINDS
                + " or KIND:NAME, excluding scopes of a person");
    Optional<String> record = fields.text("record");
    record
        .filter(it -> !memory.contains(it))
        .ifPresent(_ -> fields.addError("record", "must be one of the scopes in memory"));
    List<String> knowledge = validatedList(fields, "knowledge", name, "names");
    Optional<Integer> recall = optionalInteger(fields, "recall", 1, AgentCapabilities.MAX_RECALL);
    if (recall.isPresent() && memory.isEmpty() && knowledge.isEmpty()) {
      fields.addError("recall", "needs a scope in memory or a knowledge base in knowledge");
    }
    return new AgentCapabilities(
        validatedList(
            fields, "fallbacks", MODEL.asMatchPredicate(), "names of the form provider/model"),
        validatedList(fields, "handoffs", name, "names"),
        validatedList(fields, "messages", pattern, "names or patterns"),
        validatedList(fields, "topics", pattern, "names or patterns"),
        memory,
        record,
        recall,
        knowledge,
        validatedList(fields, "guardrails", name, "names"),
        fields.object("window").map(_ -> parseWindow(fields.nestedObject("window"))),
        fields
            .object("handoffFilter")
            .map(_ -> parseHandoffFilter(fields.nestedObject("handoffFilter"))),
        fields.any("whenBusy").map(_ -> fields.choice("whenBusy", AgentCapabilities.WHEN_BUSY)),
        fields.flag("planning", false),
        fields.flag("stream", false),
        fields.flag("stopLoops", false),
        fields
            .object("modelOptions")
            .map(_ -> parseModelOptions(fields.nestedObject("modelOptions"))));
  }

  /** A window that is counted in exchanges is summarised only on request. */
  private static Window parseWindow(JsonFieldReader window) {
    return new Window(
        window.integer("exchanges", Window.MAX_EXCHANGES, 1, Window.MAX_EXCHANGES),
        window.flag("summarise", window.any("exchanges").isEmpty()),
        window.flag("pin", false),
        optionalInteger(window, "tokens", Window.MIN_TOKENS, Window.MAX_TOKENS));
  }

  private static AgentCapabilities.HandoffFilter parseHandoffFilter(JsonFieldReader filter) {
    return new AgentCapabilities.HandoffFilter(
        filter.flag("tools", true), optionalInteger(filter, "turns", 0, Window.MAX_EXCHANGES));
  }

  private static AgentModelOptions parseModelOptions(JsonFieldReader options) {
    return new AgentModelOptions(
        options
            .any("reasoningEffort")
            .map(_ -> options.choice("reasoningEffort", AgentModelOptions.EFFORTS)),
        optionalInteger(options, "reasoningTokens", 0, 1_000_000),
        options.number("temperature", 0, 2),
        options.number("topP", 0, 1),
        options.any("promptCaching").map(_ -> options.flag("promptCaching", true)),
        options.any("separateReasoning").map(_ -> options.flag("separateReasoning", true)));
  }

  private static List<String> validatedList(
      JsonFieldReader fields, String name, Predicate<String> isValid, String expectation) {
    List<String> values = fields.texts(name);
    if (values.size() > MAX_LIST_SIZE || !values.stream().allMatch(isValid)) {
      fields.addError(name, "must have at most " + MAX_LIST_SIZE + " " + expectation);
    }
    return values;
  }

  private CompletionStage<ApiResponse> listSessions(ApiCall call) {
    String agent = ResourceNames.validOrNotFound("agent", call.path("name"));
    Optional<Owner> owner = SessionLocator.findNamedOwner(call);
    boolean withReplays =
        QueryParameters.choice(call, "replays", List.of("true", "false"))
            .equals(Optional.of("true"));
    int limit = QueryParameters.limit(call);
    return modules
        .views()
        .ask(
            ViewQuery.Reply.Sessions.class,
            replyTo ->
                new ViewQuery.ListSessions(
                    call.tenant(),
                    SessionLocator.visibility(call),
                    agent,
                    owner,
                    withReplays,
                    limit,
                    QueryParameters.cursor(call),
                    replyTo))
        .thenApply(ApiResponse::ok);
  }

  private ApiResponse getSession(ApiCall call) {
    String agent = ResourceNames.validOrNotFound("agent", call.path("name"));
    String session = ResourceNames.validOrNotFound("session", call.path("session"));
    SessionView view =
        Blocking.await(sessions.get(locator.require(call, agent, session, AccessLevel.READ)));
    if (view.transcript().isEmpty() && view.status().equals("idle")) {
      throw SessionLocator.missing();
    }
    ObjectNode json =
        (ObjectNode) Json.tree(HeldReplyFilter.of(modules, call.tenant()).apply(view));
    return ApiResponse.ok(json.put("session", session));
  }

  private CompletionStage<ApiResponse> sendMessage(ApiCall request) {
    JsonFieldReader fields = JsonFieldReader.of(request.json());
    if (request.query("owner").isPresent() || request.query("onBehalfOf").isPresent()) {
      throw ProblemException.invalid(
          "A message goes to the caller's own session, so it takes neither owner nor onBehalfOf in its query. Name an end user with onBehalfOf in the body.");
    }
    ApiCall call = fields.text("onBehalfOf").map(request::forEndUser).orElse(request);
    String agent = ResourceNames.validOrNotFound("agent", call.path("name"));
    String session = ResourceNames.requireValid("session", call.path("session"));
    Optional<JsonNode> data = fields.any("data");
    Optional<JsonNode> attachments = fields.any(Attachment.FIELD);
    attachments
        .flatMap(Attachment::findMessageError)
        .ifPresent(it -> fields.addError(Attachment.FIELD, it));
    List<Attachment> files = attachments.map(Attachment::listOf).orElse(List.of());
    String content =
        files.isEmpty() && data.filter(it -> !it.isEmpty()).isEmpty()
            ? fields.requiredText("content")
            : fields.text("content").orElse("");
    fields.validate();
    ObjectNode input = Json.object().put("agent", agent).put("message", content);
    input.put("session", session);
    input.set("data", data.orElseGet(Json::object));
    attachments.ifPresent(it -> input.set(Attachment.FIELD, it));
    return agents
        .find(call, agent)
        .thenCompose(
            _ -> taskRunner.run(call, "ask-agent", input, run -> replyResponse(run, session)));
  }

  private static ApiResponse replyResponse(RunView run, String session) {
    ObjectNode body = Json.object();
    body.set("reply", run.output().orElseGet(Json::object));
    return ApiResponse.ok(body.put("session", session).put("run", run.id()));
  }
}
