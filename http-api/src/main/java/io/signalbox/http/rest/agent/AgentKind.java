package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.http.rest.resource.ResourceRoutes;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.agent.AgentCapabilities.Window;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.AgentDefinition.Limits;
import io.signalbox.protocol.agent.AgentModelOptions;
import io.signalbox.protocol.agent.BrowserAccessParser;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.catalog.AgentVersion;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Agents, which can use only what their author may use. */
public record AgentKind() implements ResourceKind<AgentDefinition> {
  private static final Pattern MODEL = Pattern.compile("[a-z0-9-]+/.+");

  private static final Pattern OWNER = Pattern.compile("user:\\S{1,128}");

  private static final int MAX_LIST_SIZE = 200;

  @Override
  public Identity identity() {
    return new Identity(ResourceId.AGENT, "/v1/agents", ResourceAccess.SHARED_BY_NAMESPACES);
  }

  @Override
  public List<HttpEndpoint> extraEndpoints(ModuleClients modules) {
    return new AgentVersionRoutes(modules, new ResourceRoutes<>(this, modules)).endpoints();
  }

  @Override
  public Catalog.Saved store(ResourceContext context, String name, AgentDefinition agent) {
    Principal author = context.call().caller();
    var missing = AgentDelegationCheck.findMissing(agent, author.rights());
    if (missing.isPresent()) {
      throw ProblemException.notPermitted(
          missing.get().permission(),
          "An agent can use only what its author may use: /%s needs the permission %s. Ask an administrator for the permission, or change the definition."
              .formatted(missing.get().field(), missing.get().permission()));
    }
    if (agent.abilities().backgroundMessages()) {
      FormatLevel.of(context.modules().runs().system()).require(13, "The field backgroundMessages");
    }
    agent.abilities().guardrails().forEach(it -> context.find("guardrail", it));
    return context.save(catalog -> catalog.putAgent(author, agent));
  }

  @Override
  public AgentDefinition parse(String name, JsonFieldReader fields) {
    fields.ignore("author", "current", "restoredVersion");
    String model = fields.requiredText("model");
    fields.matching(
        "model", MODEL, "must be of the form provider/model, such as openai/gpt-5-mini");
    Limits limits =
        fields.optionalObject("limits").map(AgentKind::parseLimits).orElse(Limits.STANDARD);
    return new AgentDefinition(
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
  }

  private static Limits parseLimits(JsonFieldReader limitFields) {
    return new Limits(
        limitFields.integer("modelCalls", Limits.STANDARD.modelCalls(), 1, 1_000),
        limitFields.integer("maxOutputTokens", Limits.STANDARD.maxOutputTokens(), 1, 1_000_000),
        limitFields.optionalInteger("hops", 0, 100),
        limitFields.optionalInteger("tokens", 1, Integer.MAX_VALUE),
        limitFields.number("money", 0, 1e9),
        limitFields.optionalInteger("repairs", 0, 10));
  }

  private static AgentCapabilities parseAbilities(JsonFieldReader fields) {
    Predicate<String> name = ResourceNames.PATTERN.asMatchPredicate();
    Predicate<String> pattern = it -> name.test(it.replace('*', 'x'));
    Predicate<String> isReserved =
        it -> it.startsWith(MemoryScope.KNOWLEDGE) || it.startsWith("person:");
    Predicate<String> isScope =
        it ->
            MemoryScope.RELATIVE_KINDS.contains(it)
                || (MemoryScope.isValidName(it) && !isReserved.test(it));
    List<String> memory =
        validatedList(
            fields,
            "memory",
            isScope,
            "scopes, each one of %s or KIND:NAME, excluding scopes of a person"
                .formatted(MemoryScope.RELATIVE_KINDS));
    Optional<String> record = fields.text("record");
    record
        .filter(it -> !memory.contains(it))
        .ifPresent(_ -> fields.addError("record", "must be one of the scopes in memory"));
    List<String> knowledge = validatedList(fields, "knowledge", name, "names");
    Optional<Integer> recall = fields.optionalInteger("recall", 1, AgentCapabilities.MAX_RECALL);
    if (recall.isPresent() && memory.isEmpty() && knowledge.isEmpty()) {
      fields.addError("recall", "needs a scope in memory or a knowledge base in knowledge");
    }
    List<ClientTool> clientTools = ClientTool.parse(fields);
    clientTools.stream()
        .map(ClientTool::name)
        .filter(fields.texts("tools")::contains)
        .forEach(it -> fields.addError(ClientTool.FIELD, "must not repeat the gateway tool " + it));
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
        fields.optionalObject("window").map(it -> parseWindow(it)),
        fields.optionalObject("handoffFilter").map(it -> parseHandoffFilter(it)),
        fields.any("whenBusy").map(_ -> fields.choice("whenBusy", AgentCapabilities.WHEN_BUSY)),
        fields.flag("planning", false),
        fields.flag("stream", false),
        fields.any("stopLoops").map(_ -> fields.flag("stopLoops", false)),
        clientTools,
        BrowserAccessParser.parse(fields),
        fields.optionalObject("modelOptions").map(it -> parseModelOptions(it)),
        parseMessageSessions(fields),
        fields.flag("backgroundMessages", false));
  }

  private static Map<String, String> parseMessageSessions(JsonFieldReader fields) {
    Map<String, String> sessions = fields.textMap("messageSessions");
    List<String> patterns = fields.texts("messages");
    for (var it : sessions.entrySet()) {
      if (it.getKey().contains("*")
          || patterns.stream().noneMatch(pattern -> GlobPattern.matches(pattern, it.getKey()))) {
        String message = "has " + it.getKey() + ", which is not an agent that messages allows";
        fields.addError("messageSessions", message);
      } else if (!it.getValue().matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
        fields.addError(
            "messageSessions",
            "must give each agent fresh, or a name of at most 64 letters, digits, '.', '_' and '-'");
      }
    }
    return sessions;
  }

  /** A window that is counted in exchanges is summarised only on request. */
  private static Window parseWindow(JsonFieldReader window) {
    return new Window(
        window.integer("exchanges", Window.MAX_EXCHANGES, 1, Window.MAX_EXCHANGES),
        window.flag("summarise", window.any("exchanges").isEmpty()),
        window.flag("pin", false),
        window.optionalInteger("tokens", Window.MIN_TOKENS, Window.MAX_TOKENS));
  }

  private static AgentCapabilities.HandoffFilter parseHandoffFilter(JsonFieldReader filter) {
    return new AgentCapabilities.HandoffFilter(
        filter.flag("tools", true), filter.optionalInteger("turns", 0, Window.MAX_EXCHANGES));
  }

  private static AgentModelOptions parseModelOptions(JsonFieldReader options) {
    return new AgentModelOptions(
        options
            .any("reasoningEffort")
            .map(_ -> options.choice("reasoningEffort", AgentModelOptions.EFFORTS)),
        options.optionalInteger("reasoningTokens", 0, 1_000_000),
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

  /** Finds what an agent's definition reaches and its author may not use. All methods are pure. */
  static final class AgentDelegationCheck {
    /** A missing permission, and the field of the definition that needs it. */
    record Finding(String field, String permission) {}

    /**
     * Returns the first missing permission. A pattern needs a permission for all that it can match.
     */
    static Optional<Finding> findMissing(AgentDefinition agent, Permissions rights) {
      AgentCapabilities abilities = agent.abilities();
      Stream<Finding> calls =
          Stream.of(
                  needs("model", providerModels(List.of(agent.model())), "model:%s:call"),
                  needs("fallbacks", providerModels(abilities.fallbacks()), "model:%s:call"),
                  needs("tools", agent.tools(), "tool:%s:call"),
                  needs("handoffs", abilities.handoffs(), "agent:%s:message"),
                  needs("messages", abilities.messages(), "agent:%s:message"))
              .flatMap(it -> it)
              .filter(it -> !rights.allowsInAnyNamespace(it.permission()));
      // All namespaces share an agent, and with it the memory scopes that it names.
      List<String> scopes = abilities.memory().stream().filter(MemoryScope::isValidName).toList();
      var writing = needs("memory", scopes, "memory:%s:write");
      var knowledge =
          needs("knowledge", abilities.knowledge(), "memory:" + MemoryScope.KNOWLEDGE + "%s:read");
      Stream<Finding> memory =
          Stream.of(needs("memory", scopes, "memory:%s:read"), writing, knowledge)
              .flatMap(it -> it)
              .filter(it -> !rights.allowsInAllNamespaces(it.permission()));
      return Stream.concat(memory, calls).findFirst();
    }

    /** A scripted model only plays the script in the definition, so it gives the author nothing. */
    private static List<String> providerModels(List<String> models) {
      return models.stream().filter(it -> !it.startsWith("scripted/")).toList();
    }

    private static Stream<Finding> needs(String field, List<String> names, String format) {
      return names.stream().map(it -> new Finding(field, format.formatted(it)));
    }
  }

  /**
   * The routes for listing, reading, comparing and restoring the versions of an agent. The versions
   * of a deleted agent are kept, so it can be restored too.
   *
   * @param agents the routes through whose checks a restored definition passes
   */
  private record AgentVersionRoutes(ModuleClients modules, ResourceRoutes<?> agents) {
    private static final String VERSIONS = "/v1/agents/{name}/versions";
    private static final Pattern VERSION = Pattern.compile("[1-9]\\d{0,17}");

    List<HttpEndpoint> endpoints() {
      return List.of(
          HttpEndpoint.get(VERSIONS, this::list)
              .requires("agent:read", OwnerRule.DEFINITION)
              .inAnyNamespace(),
          HttpEndpoint.get(VERSIONS + "/{version}", this::get)
              .requires("agent:read", OwnerRule.DEFINITION)
              .inAnyNamespace(),
          HttpEndpoint.get(VERSIONS + "/{version}/diff", this::diff)
              .requires("agent:read", OwnerRule.DEFINITION)
              .inAnyNamespace(),
          HttpEndpoint.post("/v1/agents/{name}/rollback", Urgency.ORDINARY, this::rollBack)
              .requires("agent:write", OwnerRule.DEFINITION_SHOW)
              .conditional("agent"));
    }

    private ApiResponse list(ApiCall call) {
      int limit = QueryParameters.limit(call);
      Optional<String> cursor = QueryParameters.cursor(call);
      if (!cursor.map(it -> VERSION.matcher(it).matches()).orElse(true)) {
        throw ProblemException.invalid(
                "The cursor is not valid. Use the nextCursor of the previous page.")
            .withCode(ErrorCode.INVALID_CURSOR);
      }
      List<AgentVersion> found =
          load(call, cursor.map(Long::valueOf).orElse(Long.MAX_VALUE), limit + 1);
      List<AgentVersion> items = found.stream().limit(limit).toList();
      var next = found.stream().skip(limit).findFirst().map(it -> it.resource().version());
      return ListResponses.page(
              call,
              items,
              it -> it.resource().version(),
              AgentVersionRoutes::toJson,
              next,
              List.of())
          .withEtags(items, it -> it.resource().version(), it -> it.resource().etag());
    }

    private ApiResponse get(ApiCall call) {
      return ApiResponse.ok(toJson(find(call, call.path("version"))));
    }

    private ApiResponse diff(ApiCall call) {
      CatalogResource from = find(call, call.path("version")).resource();
      var named = call.query("to").map(it -> find(call, it));
      CatalogResource to =
          named.orElseGet(() -> load(call, Long.MAX_VALUE, 1).getFirst()).resource();
      ObjectNode body = Json.object().put("name", from.name());
      body.put("from", from.version()).put("to", to.version());
      body.set("changes", Json.tree(JsonDifference.between(definition(from), definition(to))));
      return ApiResponse.ok(body);
    }

    private ApiResponse rollBack(ApiCall call) {
      JsonFieldReader fields = JsonFieldReader.of(call.json());
      String version = fields.any("version").map(JsonNode::asText).orElse("");
      if (!VERSION.matcher(version).matches()) {
        fields.addError("version", "must be the number of the version to restore, such as 3");
      }
      fields.validate();
      CatalogResource old = find(call, version).resource();
      ApiResponse saved = agents.toResponse(agents.save(call, old.name(), old.body()));
      saved.objectBody().ifPresent(it -> it.put("restoredVersion", version));
      return saved;
    }

    private AgentVersion find(ApiCall call, String version) {
      long newest = VERSION.matcher(version).matches() ? Long.parseLong(version) : Long.MAX_VALUE;
      AgentVersion found = load(call, newest, 1).getFirst();
      if (!found.resource().version().equals(version)) {
        throw ProblemException.notFound(
            "The agent '%s' has no version %s. Its versions are 1 to %s."
                .formatted(found.resource().name(), version, found.resource().version()));
      }
      return found;
    }

    /** Returns at least one version, beginning with the newest one that is not above the given. */
    private List<AgentVersion> load(ApiCall call, long newest, int limit) {
      String name = ResourceNames.validOrNotFound("agent", call.path("name"));
      List<AgentVersion> found =
          Blocking.await(modules.catalog().listAgentVersions(call.tenant(), name, newest, limit));
      if (found.isEmpty()) {
        throw ProblemException.notFound("There is no agent '" + name + "'.")
            .withCode(ErrorCode.AGENT_NOT_FOUND);
      }
      return found;
    }

    private static JsonNode definition(CatalogResource agent) {
      return NamedResourceHandler.toJson(agent).remove(List.of("version", "digest", "createdAt"));
    }

    private static ObjectNode toJson(AgentVersion version) {
      ObjectNode json = NamedResourceHandler.toJson(version.resource());
      version.author().ifPresent(it -> json.put("author", it));
      return json.put("current", version.current());
    }
  }
}
