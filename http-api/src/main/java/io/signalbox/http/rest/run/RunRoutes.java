package io.signalbox.http.rest.run;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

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
import io.signalbox.http.llm.ModelRunAuthorizer;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.NamespaceScopeGuard;
import io.signalbox.http.runs.RunIds;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.account.ConsentWait;
import io.signalbox.protocol.mcp.McpRunIds;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.view.RunSubject;
import io.signalbox.protocol.view.Views;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The routes for starting, reading and listing runs. */
public record RunRoutes(
    ModuleClients modules, RunStarter starter, ModelRunAuthorizer modelRuns, Duration waitLimit) {
  private static final List<String> STATUSES =
      Arrays.stream(RunStatus.values()).map(RunStatus::text).toList();
  private static final int MAX_LABELS = 64;
  private static final int MAX_LABEL_LENGTH = 256;

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.postAsync("/v1/runs", Urgency.ORDINARY, this::start)
            .requires("run:start", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.get("/v1/runs", this::list)
            .ownOr("run:read", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.getAsync("/v1/runs/{id}", this::get).ownOr("run:read", OwnerRule.RUN_READ),
        HttpEndpoint.get("/v1/runs/{id}/trace", this::trace)
            .requires("run:read", OwnerRule.RUN_READ));
  }

  private CompletionStage<ApiResponse> start(ApiCall request) {
    JsonFieldReader fields = JsonFieldReader.of(request.json());
    ApiCall call = fields.text("onBehalfOf").map(request::forEndUser).orElse(request);
    Optional<Duration> wait =
        QueryParameters.duration(call, "wait", waitLimit).filter(Duration::isPositive);
    RunStarter.StartRequest startRequest = parseStartRequest(fields);
    NamespaceScopeGuard.requireCanStart(
        call, startRequest.namespace(), Optional.of(startRequest.name()));
    return modelRuns
        .authorize(
            call, startRequest.namespace(), startRequest.name(), List.of(startRequest.input()))
        .thenCompose(_ -> starter.startOrFind(call, startRequest, wait))
        .thenApply(run -> ApiResponse.created("/v1/runs/" + run.id(), run));
  }

  private static RunStarter.StartRequest parseStartRequest(JsonFieldReader fields) {
    JsonFieldReader workflow = fields.nestedObject("workflow");
    String namespace = workflow.requiredText("namespace");
    String name = workflow.requiredText("name");
    Optional<String> version = workflow.text("version");
    Optional<JsonNode> input = fields.any("input");
    Optional<String> id = fields.matching("id", ResourceNames.PATTERN, ResourceNames.RULE);
    if (id.flatMap(McpRunIds::sessionOf).isPresent()) {
      // A server's requests during such a run would go to that session's client.
      fields.addError("id", "is reserved for the calls of an MCP session");
    }
    Map<String, String> labels = fields.textMap("labels");
    if (labels.size() > MAX_LABELS) {
      fields.addError("labels", "may hold at most " + MAX_LABELS + " labels");
    }
    for (var label : labels.entrySet()) {
      String key = label.getKey();
      if (ReservedLabels.contains(key)) {
        fields.addError("labels", "must not have '" + key + "', which only the gateway sets");
      }
      if (key.isBlank() || Math.max(key.length(), label.getValue().length()) > MAX_LABEL_LENGTH) {
        fields.addError(
            "labels", "must have keys of 1 to 256 characters and values of at most 256 characters");
      }
    }
    fields.validate();
    return new RunStarter.StartRequest(
        namespace, name, version, input.orElseGet(Json::object), labels, id, false);
  }

  private CompletionStage<ApiResponse> get(ApiCall call) {
    return modules.runs().get(RunIds.fromPathOrNotFound(call)).thenApply(RunRoutes::withSubject);
  }

  private static ApiResponse withSubject(RunView run) {
    ObjectNode body = (ObjectNode) Json.tree(run);
    body.set("subject", Json.tree(RunSubject.of(run)));
    return ApiResponse.ok(body);
  }

  private ApiResponse list(ApiCall call) {
    // Other unknown parameters have always been ignored here, and programs may send them.
    if (Stream.of("team", "person", "endUser").anyMatch(it -> call.query(it).isPresent())) {
      throw ProblemException.invalid(
          "Runs cannot be filtered by their owner. Filter by a label, or use GET /v1/model-calls.");
    }
    var request = QueryParameters.listRequest(call, "startedAt", "duration", "costMicros");
    Optional<String> status = QueryParameters.choice(call, "status", STATUSES);
    boolean hidden = QueryParameters.flag(call, "hidden");
    Optional<String> trials = QueryParameters.choice(call, "trials", List.of("true", "false"));
    List<String> waitKinds = List.of("approval", "outcome", ConsentWait.KIND);
    Optional<String> waitingFor = QueryParameters.choice(call, "waitingFor", waitKinds);
    Optional<Instant> from = QueryParameters.time(call, "from");
    Optional<Instant> to = QueryParameters.time(call, "to");
    Optional<String> label =
        call.query("label").map(it -> it.contains("=") ? it : it.replaceFirst(":", "="));
    if (label.isPresent() && label.get().indexOf('=') < 1) {
      throw ProblemException.invalid("The query parameter label must be of the form key=value.");
    }
    var filter =
        new Views.RunFilter(
            call.tenant(),
            call.visibility(),
            status,
            call.query("namespace"),
            call.query("workflow"),
            label,
            call.query("q"),
            from,
            to,
            waitingFor,
            hidden || call.query("problem").isPresent(),
            !trials.equals(Optional.of("false")),
            call.query("problem"));
    var page =
        join(
            modules.views().listRuns(filter, NamespaceScopeGuard.visibleNamespaces(call), request));
    var items = NamespaceScopeGuard.filter(call, page.items(), Views.RunRow::namespace);
    var response =
        ListResponses.page(
            call,
            items,
            Views.RunRow::id,
            RunRoutes::toListItem,
            page.nextCursor(),
            page.unreadable());
    return ListResponses.withTotal(response, page.total());
  }

  /** A list item has those fields of a run that the list view stores. */
  private static JsonNode toListItem(Views.RunRow row) {
    ObjectNode item = Json.object().put("id", row.id());
    var workflow = item.putObject("workflow").put("namespace", row.namespace());
    workflow.put("name", row.workflow()).put("version", row.version());
    item.put("status", row.status());
    item.set("subject", Json.tree(row.subject()));
    item.set("labels", Json.tree(row.labels()));
    item.put("startedAt", row.startedAt().toString());
    row.endedAt().ifPresent(at -> item.put("endedAt", at.toString()));
    item.set("waitingFor", Json.tree(row.waitingFor()));
    row.startedBy().ifPresent(it -> item.put("startedBy", it));
    row.costMicros().ifPresent(it -> item.put("costMicros", it));
    var trigger = row.startedBy().filter(it -> it.matches("(?s)(event|schedule):.*"));
    String starter = trigger.orElse(row.owner().principal());
    List<CausingPerson> people = Caller.named(starter).withOwner(row.owner()).people();
    if (!people.isEmpty()) {
      item.set("causedBy", Json.tree(people));
    }
    return item.set("owner", Json.tree(row.owner().withoutCauses()));
  }

  private ApiResponse trace(ApiCall call) {
    return ApiResponse.ok(join(modules.views().trace(RunIds.fromPathOrNotFound(call))));
  }
}
