package io.signalbox.http.rest.governance;

import static io.signalbox.http.rest.access.ApiKeyRoutes.PRINCIPAL;
import static io.signalbox.http.rest.access.ApiKeyRoutes.PRINCIPAL_RULE;
import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunReadings;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.policy.PolicyReplayRequest;
import io.signalbox.protocol.policy.PolicySimulation;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The routes that list the versions of a policy and that simulate and replay policy decisions.
 * {@link PolicyKind} stores the policies.
 */
public record PolicyRoutes(ModuleClients modules, InstantSource clock) {
  private static final Duration DEFAULT_REPLAY_PERIOD = Duration.ofDays(7);
  private static final List<String> TEMPLATE_NAMES =
      List.of("coding-agents", "employee-assistant", "customer-support");

  /** The response that lists the starter policies, each of which is a YAML resource. */
  private static final JsonNode TEMPLATES = loadTemplates();

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.post("/v1/policies/simulate", Urgency.ORDINARY, this::simulate)
            .requires("admin:policy:simulate", OwnerRule.NONE),
        HttpEndpoint.post("/v1/policies/replay", Urgency.ORDINARY, this::replay)
            .requires("admin:policy:replay", OwnerRule.OVERSEERS),
        HttpEndpoint.get("/v1/policy-templates", _ -> ApiResponse.ok(templates()))
            .requires("admin:policy:read", OwnerRule.NONE),
        HttpEndpoint.getAsync(
                "/v1/policies/{name}/versions",
                new NamedResourceHandler(modules, PolicyKind.NAME)::versions)
            .requires("admin:policy:read", OwnerRule.NONE));
  }

  /** A template must be installable before an upgrade is finalized too. */
  private JsonNode templates() {
    if (FormatLevel.of(modules.quotas().system()).atLeast(13)) {
      return TEMPLATES;
    }
    JsonNode older = TEMPLATES.deepCopy();
    for (JsonNode template : older.path("agentTemplates")) {
      template.withObjectProperty("guardrail").remove("reveal");
      template.withObjectProperty("taintRule").remove("ownLists");
    }
    return older;
  }

  private ApiResponse simulate(ApiCall call) {
    PolicySimulation simulation = parseSimulation(JsonFieldReader.of(call.json()));
    return ApiResponse.ok(join(modules.access().policies().simulate(call.tenant(), simulation)));
  }

  private ApiResponse replay(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    Instant to = fields.time("to").orElseGet(clock::instant);
    Instant from = fields.time("from").orElseGet(() -> to.minus(DEFAULT_REPLAY_PERIOD));
    if (!from.isBefore(to)) {
      fields.addError("from", "must be before to");
    }
    JsonFieldReader workflow =
        fields.optionalObject("workflow").orElseGet(() -> JsonFieldReader.of(Json.object()));
    var candidates = parseCandidates(fields);
    var namespace = workflow.text("namespace");
    var name = workflow.text("name");
    int maxRuns = fields.integer("runs", 100, 1, 1000);
    List<TaintRule> plans = parseStandingPlans(fields);
    var replay = new PolicyReplayRequest(candidates, from, to, namespace, name, maxRuns, plans);
    fields.validate();
    JsonNode result = join(modules.access().policies().replay(call.tenant(), replay));
    Stream<String> runs = result.path("changed").valueStream().map(it -> it.path("run").asText());
    return join(new RunReadings(modules, call).record(runs, ApiResponse.ok(result)));
  }

  private static List<TaintRule> parseStandingPlans(JsonFieldReader fields) {
    TaintRuleKind kind = new TaintRuleKind();
    List<TaintRule> rules = new ArrayList<>();
    for (JsonFieldReader entry : fields.objects("taintRules")) {
      TaintRule rule = kind.parse(entry.requiredText("name"), entry);
      kind.validate(rule, entry);
      if (rule.plan().isEmpty() || rule.planModel().isPresent()) {
        entry.addError("plan", "must have effects, because a replay tries only standing plans");
      }
      rules.add(rule);
    }
    return rules;
  }

  private static List<Policy> parseCandidates(JsonFieldReader fields) {
    List<Policy> candidates = new ArrayList<>();
    for (JsonFieldReader entry : fields.objects("policies")) {
      candidates.add(new PolicyKind().parse(entry.requiredText("name"), entry));
    }
    return candidates;
  }

  private static PolicySimulation parseSimulation(JsonFieldReader fields) {
    Optional<String> localTool = fields.text("localTool");
    String tool = localTool.isPresent() ? "" : fields.requiredText("tool");
    if (localTool.isPresent() && fields.text("tool").isPresent()) {
      fields.addError("localTool", "cannot be combined with tool");
    }
    var arguments = fields.object("arguments").orElseGet(Json::object);
    boolean isObject = fields.any("principal").filter(it -> it.isObject()).isPresent();
    JsonFieldReader principalFields = isObject ? fields.nestedObject("principal") : fields;
    String field = isObject ? "id" : "principal";
    String principal = principalFields.requiredText(field);
    principalFields.matching(field, PRINCIPAL, PRINCIPAL_RULE);
    var roles = new HashSet<>(principalFields.texts("roles"));
    Optional<String> onBehalfOf = principalFields.matching("onBehalfOf", PRINCIPAL, PRINCIPAL_RULE);
    Optional<String> team = principalFields.text("team");
    Optional<String> endUser = principalFields.text("endUser");
    JsonFieldReader context =
        fields.optionalObject("context").orElseGet(() -> JsonFieldReader.of(Json.object()));
    Optional<String> agent = context.text("agent").or(() -> fields.text("agent"));
    // A local call is decided in the run of its model call.
    String fallback = localTool.isPresent() ? MessageOrigin.SYSTEM_NAMESPACE : "default";
    String namespace = context.text("namespace").orElse(fallback);
    String workflow =
        context.text("workflow").orElse(localTool.isPresent() ? "ask-model" : "simulation");
    Optional<String> workingDirectory =
        context.text("workingDirectory").or(() -> fields.text("workingDirectory"));
    var labels = context.textMap("labels");
    var at = context.time("time");
    List<Policy> candidates = parseCandidates(fields);
    List<PolicySimulation.EarlierAction> history = new ArrayList<>();
    for (JsonFieldReader earlier : fields.objects("history")) {
      String earlierTool = earlier.text("tool").orElse(tool);
      var earlierArguments = earlier.object("arguments").orElseGet(Json::object);
      Duration age = earlier.duration("age").orElse(Duration.ZERO);
      history.add(new PolicySimulation.EarlierAction(earlierTool, earlierArguments, age));
    }
    JsonNode facts = fields.object("facts").orElseGet(Json::object);
    fields.validate();
    return new PolicySimulation(
        principal,
        roles,
        onBehalfOf,
        agent,
        tool,
        arguments,
        namespace,
        workflow,
        labels,
        at,
        candidates,
        localTool,
        workingDirectory,
        team,
        endUser,
        history,
        facts);
  }

  private static JsonNode loadTemplates() {
    ObjectNode list = Json.object();
    for (String name : TEMPLATE_NAMES) {
      try (InputStream in = Json.class.getResourceAsStream("/policy-templates/" + name + ".yaml")) {
        ObjectNode template = (ObjectNode) new YAMLMapper().readTree(in);
        // Clients install all items of a list alike, so each form has a list of its own.
        String field =
            template.has("guardrail")
                ? "agentTemplates"
                : template.has("taintRule") ? "taintTemplates" : "items";
        list.withArrayProperty(field).addObject().put("name", name).setAll(template);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return list;
  }
}
