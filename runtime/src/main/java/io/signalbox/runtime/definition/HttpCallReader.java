package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowTask;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Reads {@code call: http}. */
final class HttpCallReader {
  static final String URL_PATTERN = "(?is)https?://[^\\s/].*";
  static final String URL_EXPECTED =
      "must be a URI that begins with http:// or https://, or an expression ${ }";
  private static final Set<String> METHODS =
      Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");
  private static final Set<String> UNKNOWN_OUTCOME_POLICIES = Set.of("idempotent", "ask", "fail");

  private final DefinitionCompilation compilation;

  HttpCallReader(DefinitionCompilation compilation) {
    this.compilation = compilation;
  }

  /**
   * Returns whether the task can authenticate and therefore has the variable {@code
   * $authorization}.
   */
  static boolean authenticates(WorkflowTask task) {
    return task instanceof WorkflowTask.Call call
        && Set.of(CallKind.HTTP, CallKind.OPENAPI, CallKind.A2A).contains(call.kind());
  }

  Optional<WorkflowTask> read(DefinitionNode task, VariableScope variables) {
    DefinitionNode with = task.at("with");
    if (!with.isPresent()) {
      compilation.validator.addError(task, "a call of http needs 'with'");
      return Optional.empty();
    }
    if (!compilation.validator.requireObject(with, "'with'")) {
      return Optional.empty();
    }
    compilation.validator.allowOnly(
        with,
        "a call of http",
        Set.of("method", "endpoint", "headers", "query", "body", "output", "redirect"));
    checkMethod(with, variables);
    for (String property : List.of("headers", "query")) {
      checkStringMap(with.at(property), variables);
    }
    compilation.validator.readTemplate(with.at("body"), variables);
    checkOutput(with);
    checkUnknownOutcome(task);
    return compilation
        .endpoints
        .read(with, "a call of http", variables, URL_PATTERN, URL_EXPECTED)
        .map(endpoint -> ((ObjectNode) with.node().deepCopy()).<JsonNode>set("endpoint", endpoint))
        .map(arguments -> new WorkflowTask.Call(CallKind.HTTP, arguments));
  }

  /** Checks {@code output} and {@code redirect}, which are the same for http and openapi. */
  void checkOutput(DefinitionNode with) {
    DefinitionNode output = with.at("output");
    if (output.isPresent() && !Set.of("raw", "content", "response").contains(output.text())) {
      compilation.validator.addError(output, "must be raw, content or response");
    }
    if (with.at("redirect").isPresent() && !with.at("redirect").node().isBoolean()) {
      compilation.validator.addError(with.at("redirect"), "must be true or false");
    }
  }

  /**
   * Checks {@code metadata.signalbox.onUnknownOutcome}, the policy for a call that may or may not
   * have taken effect.
   */
  void checkUnknownOutcome(DefinitionNode task) {
    DefinitionNode policy = task.at("metadata").at("signalbox").at("onUnknownOutcome");
    if (policy.isPresent() && !UNKNOWN_OUTCOME_POLICIES.contains(policy.text())) {
      compilation.validator.addError(
          policy, "must be idempotent (resend with the same key), ask (refer to a person) or fail");
    }
  }

  private void checkMethod(DefinitionNode with, VariableScope variables) {
    String method = compilation.validator.requiredText(with, "method", "a call of http");
    if (Expressions.isExpression(method)) {
      compilation.validator.readExpression(with.at("method"), variables);
    } else if (!method.isEmpty() && !METHODS.contains(method.toUpperCase(Locale.ROOT))) {
      compilation.validator.addError(
          with.at("method"), "must be an HTTP method such as get or post");
    }
  }

  private void checkStringMap(DefinitionNode location, VariableScope variables) {
    if (!location.isPresent()) {
      return;
    }
    if (location.node().isTextual()) {
      compilation.validator.readExpression(location, variables);
    } else if (compilation.validator.requireObject(location, "it")) {
      location
          .node()
          .fieldNames()
          .forEachRemaining(
              name -> {
                if (!location.at(name).node().isTextual()) {
                  compilation.validator.addError(
                      location.at(name), "must be a string; put it in quotes");
                }
              });
      compilation.validator.readTemplate(location, variables);
    }
  }
}
