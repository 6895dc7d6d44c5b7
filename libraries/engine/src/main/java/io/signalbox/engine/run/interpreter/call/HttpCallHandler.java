package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.SecretBindings;
import io.signalbox.engine.run.interpreter.decision.WorkflowSecretAccess;
import io.signalbox.engine.run.state.CallSideEffects;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.WriteRule;
import io.signalbox.protocol.tool.A2aMethods;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prepares the DSL's {@code call: http}, {@code call: a2a} and {@code call: openapi}, and chooses
 * their policy for unknown outcomes. Secret values are not available here. Their markers stay in
 * the arguments, and the run's own are listed in {@code secrets}.
 */
public record HttpCallHandler(DecisionContext context, CallSender calls) {
  private static final Pattern HOST = Pattern.compile("^[a-z]+://[^/?#]+");

  public void begin(
      TaskExecution execution, WorkflowTask.Call task, Map<String, JsonNode> variables) {
    ObjectNode arguments =
        Expressions.evaluateTemplate(task.with(), execution.input(), variables)
            .<ObjectNode>deepCopy();
    boolean http = task.kind() != CallKind.OPENAPI;
    expandEndpoint(http ? arguments : arguments.withObject("/document"), execution.input());
    expandAuthentication(http ? arguments.path("endpoint") : arguments, execution.input());
    expandAuthentication(arguments.at("/document/endpoint"), execution.input());
    // Only the run says which secrets a call may send.
    arguments.remove("secrets");
    SecretBindings.usedIn(arguments, context.state())
        .ifPresent(used -> arguments.set("secrets", used));
    List<String> stored =
        new WorkflowSecretAccess(context.definition(), context.rules()).permittedStored();
    if (!stored.isEmpty()) {
      arguments.withObjectProperty("secrets").set("stored", Json.tree(stored));
    }
    String method =
        task.kind() == CallKind.A2A
            ? arguments.path("method").asText()
            : WriteRule.httpMethod(arguments);
    String target =
        http
            ? method + " " + recordedAddress(uri(task.with()), uri(arguments))
            : arguments.path("operationId").asText();
    var policy = unknownOutcomePolicy(execution, http, method);
    calls.dispatch(execution, task.kind(), target, arguments, policy);
  }

  /**
   * Returns the address to record as the call's target. It is the unexpanded template, because
   * inserted values may identify a person and the target stays readable after erasure. For a
   * computed address it is the host.
   */
  private static String recordedAddress(String declaredUri, String address) {
    if (!declaredUri.isEmpty() && !declaredUri.contains("${")) {
      return declaredUri;
    }
    Matcher host = HOST.matcher(address);
    return host.find() ? host.group() : "";
  }

  private static String uri(JsonNode parent) {
    JsonNode endpoint = parent.path("endpoint");
    return (endpoint.isTextual() ? endpoint : endpoint.path("uri")).asText();
  }

  /** Expands the template in {@code endpoint}, which is a string or has a {@code uri}. */
  private static void expandEndpoint(ObjectNode parent, JsonNode input) {
    JsonNode endpoint = parent.path("endpoint");
    if (endpoint instanceof ObjectNode object && object.path("uri").isTextual()) {
      object.put("uri", UriTemplateExpander.expand(object.get("uri").textValue(), input));
    } else if (endpoint.isTextual()) {
      parent.put("endpoint", UriTemplateExpander.expand(endpoint.asText(), input));
    } else {
      throw new ExpressionException("endpoint", "must give an address, but gave " + endpoint);
    }
  }

  /** Expands the addresses in the authentication, which are templates too. */
  private static void expandAuthentication(JsonNode parent, JsonNode input) {
    for (JsonNode policy : parent.path("authentication")) {
      if (policy instanceof ObjectNode options && options.path("authority").isTextual()) {
        options.put(
            "authority", UriTemplateExpander.expand(options.get("authority").asText(), input));
      }
      if (policy.path("issuers") instanceof ArrayNode issuers) {
        for (int i = 0; i < issuers.size(); i++) {
          issuers.set(i, UriTemplateExpander.expand(issuers.get(i).asText(), input));
        }
      }
    }
  }

  /** Returns the policy for unknown outcomes that the task declares, if any. */
  static JsonNode declaredPolicy(WorkflowStep step) {
    return step.source().at("/metadata/signalbox/onUnknownOutcome");
  }

  /**
   * An OpenAPI operation's method is only known from its document, so the executor that has it is
   * probed.
   */
  private OnUnknownOutcome unknownOutcomePolicy(
      TaskExecution execution, boolean http, String method) {
    JsonNode declared = declaredPolicy(context.step(execution.task()));
    if (declared.isTextual()) {
      return OnUnknownOutcome.parse(declared.textValue());
    }
    if (!http) {
      return OnUnknownOutcome.PROBE;
    }
    return CallSideEffects.IDEMPOTENT_METHODS.contains(method) || !A2aMethods.isMutating(method)
        ? OnUnknownOutcome.IDEMPOTENT
        : OnUnknownOutcome.ASK;
  }
}
