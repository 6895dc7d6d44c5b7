package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.Task;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.runtime.expression.ExpressionFailed;
import io.signalbox.runtime.expression.Expressions;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prepares the DSL's {@code call: http}, {@code call: a2a} and {@code call: openapi}, and chooses
 * their policy for unknown outcomes. Secret values are not available here. Their markers stay in
 * the arguments, and the run's own are listed in {@code secrets}.
 */
final class WebCalls {
  private static final Pattern HOST = Pattern.compile("^[a-z]+://[^/?#]+");

  private static final Set<String> READS = Set.of("GET", "HEAD", "OPTIONS");

  private static final Set<String> SAFE = Set.of("GET", "HEAD", "OPTIONS", "PUT", "DELETE");

  private final Deciding turn;

  WebCalls(Deciding turn) {
    this.turn = turn;
  }

  void begin(Activation a, Task.Call task, Map<String, JsonNode> variables) {
    ObjectNode arguments =
        Expressions.evaluate(task.with(), a.input(), variables).<ObjectNode>deepCopy();
    boolean http = task.kind() != CallKind.OPENAPI;
    address(http ? arguments : arguments.withObject("/document"), a.input());
    authority(http ? arguments.path("endpoint") : arguments, a.input());
    authority(arguments.at("/document/endpoint"), a.input());
    Secrets.used(arguments, turn.state()).ifPresent(used -> arguments.set("secrets", used));
    String method =
        task.kind() == CallKind.A2A ? arguments.path("method").asText() : method(arguments);
    turn.calls.dispatch(
        a,
        task.kind(),
        http
            ? method + " " + told(uri(task.with()), uri(arguments))
            : arguments.path("operationId").asText(),
        arguments,
        Optional.empty(),
        policy(a, http, method));
  }

  private static String method(JsonNode arguments) {
    return arguments.path("method").asText("get").toUpperCase(Locale.ROOT);
  }

  /** Whether an HTTP call changes nothing (RFC 9110, section 9.2.1). */
  static boolean reads(JsonNode arguments) {
    return READS.contains(method(arguments));
  }

  /** Whether an HTTP call does the same however often it is made (RFC 9110, section 9.2.2). */
  static boolean repeatable(JsonNode arguments) {
    return SAFE.contains(method(arguments));
  }

  /**
   * Returns the address to record as the call's target. It is the unexpanded template, because
   * inserted values may identify a person and the target stays readable after erasure. For a
   * computed address it is the host.
   */
  private static String told(String written, String address) {
    if (!written.isEmpty() && !written.contains("${")) {
      return written;
    }
    Matcher host = HOST.matcher(address);
    return host.find() ? host.group() : "";
  }

  private static String uri(JsonNode parent) {
    JsonNode endpoint = parent.path("endpoint");
    return (endpoint.isTextual() ? endpoint : endpoint.path("uri")).asText();
  }

  /** Expands the template in {@code endpoint}, which is a string or has a {@code uri}. */
  private static void address(ObjectNode parent, JsonNode input) {
    JsonNode endpoint = parent.path("endpoint");
    if (endpoint instanceof ObjectNode object && object.path("uri").isTextual()) {
      object.put("uri", UriTemplate.expand(object.get("uri").textValue(), input));
    } else if (endpoint.isTextual()) {
      parent.put("endpoint", UriTemplate.expand(endpoint.asText(), input));
    } else {
      throw new ExpressionFailed("endpoint", "must give an address, but gave " + endpoint);
    }
  }

  /** Expands the addresses in the authentication, which are templates too. */
  private static void authority(JsonNode parent, JsonNode input) {
    for (JsonNode policy : parent.path("authentication")) {
      if (policy instanceof ObjectNode options && options.path("authority").isTextual()) {
        options.put("authority", UriTemplate.expand(options.get("authority").asText(), input));
      }
      if (policy.path("issuers") instanceof ArrayNode issuers) {
        for (int i = 0; i < issuers.size(); i++) {
          issuers.set(i, UriTemplate.expand(issuers.get(i).asText(), input));
        }
      }
    }
  }

  /** Returns the policy for unknown outcomes that the task declares, if any. */
  JsonNode declared(Activation a) {
    return turn.step(a.task()).source().at("/metadata/signalbox/onUnknownOutcome");
  }

  /**
   * An OpenAPI operation's method is only known from its document, so the executor that has it is
   * probed.
   */
  private OnUnknownOutcome policy(Activation a, boolean http, String method) {
    JsonNode declared = declared(a);
    if (declared.isTextual()) {
      return OnUnknownOutcome.parse(declared.textValue());
    }
    if (!http) {
      return OnUnknownOutcome.PROBE;
    }
    return SAFE.contains(method) || !A2a.acts(method)
        ? OnUnknownOutcome.IDEMPOTENT
        : OnUnknownOutcome.ASK;
  }
}
