package io.signalbox.http.rest.workflow;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.catalog.TaskStub;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The routes that try out an expression, or a workflow with stubs for its external calls. */
public record DryRunRoutes(ModuleClients modules, InstantSource clock) {

  private static final Pattern DECISION = Pattern.compile("approve|reject|nobody");
  private static final int MAX_EVENTS = 100;

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.post("/v1/workflows/try", Urgency.ORDINARY, this::dryRun)
            .requires("workflow:write", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.post("/v1/expressions", Urgency.ORDINARY, this::evaluate)
            .requires("workflow:read", OwnerRule.NONE)
            .inAnyNamespace());
  }

  private ApiResponse dryRun(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String definition = fields.requiredText("definition");
    JsonNode input = fields.any("input").orElseGet(Json::object);
    List<TaskStub> stubs = parseStubs(fields, clock.instant());
    fields.validate();
    var dryRun =
        new WorkflowCatalog.DryRun(call.caller(), definition, input, stubs, clock.instant());
    return ApiResponse.ok(join(modules.catalogFor(call).workflows().dryRun(dryRun)));
  }

  /** Reads the field {@code standIns} of a request or of a workflow's test. */
  public static List<TaskStub> parseStubs(JsonFieldReader fields, Instant now) {
    return fields.objects("standIns").stream().map(it -> parseStub(it, now)).toList();
  }

  private static TaskStub parseStub(JsonFieldReader entry, Instant now) {
    return new TaskStub(
        entry.requiredText("task"),
        entry.any("result"),
        Optional.of(entry.integer("status", 0, 400, 599)).filter(it -> it > 0),
        entry
            .matching("decision", DECISION, "must be approve, reject or nobody")
            .filter(DECISION.asMatchPredicate())
            .map(it -> TaskStub.Decision.valueOf(it.toUpperCase(Locale.ROOT))),
        entry.text("reason"),
        entry.object("data"),
        entry.any("events").map(it -> parseEvents(entry, it, now)));
  }

  /** Parses CloudEvents in which only the type is required. */
  private static List<CloudEvent> parseEvents(
      JsonFieldReader entry, JsonNode eventsNode, Instant now) {
    if (!eventsNode.isArray()
        || eventsNode.size() > MAX_EVENTS
        || !eventsNode.valueStream().allMatch(JsonNode::isObject)) {
      entry.addError("events", "must be a list of at most " + MAX_EVENTS + " events");
      return List.of();
    }
    List<CloudEvent> events = new ArrayList<>();
    List<ValidationError> errors = new ArrayList<>();
    for (JsonNode event : eventsNode) {
      JsonNode withDefaults =
          Json.object()
              .put("specversion", "1.0")
              .put("source", "stand-in")
              .put("id", "stand-in-" + events.size())
              .setAll((ObjectNode) event);
      events.add(CloudEventParser.parseEvent(withDefaults, "/" + events.size(), now, errors));
    }
    errors.forEach(it -> entry.addError("events", it.pointer() + ": " + it.message()));
    return events;
  }

  private ApiResponse evaluate(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String expression = fields.requiredText("expression");
    JsonNode input = fields.any("input").orElse(NullNode.getInstance());
    Map<String, JsonNode> variables = new HashMap<>();
    fields.object("variables").ifPresent(it -> it.forEachEntry(variables::put));
    fields.validate();
    var workflows = modules.catalog().workflows();
    return ApiResponse.ok(
        join(workflows.evaluate(call.tenant(), expression, input, variables, clock.instant())));
  }
}
