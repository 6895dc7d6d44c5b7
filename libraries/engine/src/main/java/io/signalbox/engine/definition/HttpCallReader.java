package io.signalbox.engine.definition;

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
record HttpCallReader(DefinitionCompilation compilation, DefinitionValidator validator) {
  static final String URL_PATTERN = "(?is)https?://[^\\s/].*";
  static final String URL_EXPECTED =
      "must be a URI that begins with http:// or https://, or an expression ${ }";
  private static final Set<String> METHODS =
      Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");
  private static final Set<String> UNKNOWN_OUTCOME_POLICIES = Set.of("idempotent", "ask", "fail");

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
    var fields = Set.of("method", "endpoint", "headers", "query", "body", "output", "redirect");
    if (!validator.requireWith(task, "a call of http", fields)) {
      return Optional.empty();
    }
    checkMethod(with, variables);
    for (String property : List.of("headers", "query")) {
      checkStringMap(with.at(property), variables);
    }
    validator.readTemplate(with.at("body"), variables);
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
    Set<String> outputs = Set.of("raw", "content", "response");
    validator.checkChoice(with.at("output"), outputs, "must be raw, content or response");
    validator.checkBoolean(with.at("redirect"));
  }

  /**
   * Checks {@code metadata.signalbox.onUnknownOutcome}, the policy for a call that may or may not
   * have taken effect.
   */
  void checkUnknownOutcome(DefinitionNode task) {
    DefinitionNode policy = task.at("metadata").at("signalbox").at("onUnknownOutcome");
    String message =
        "must be idempotent (resend with the same key), ask (refer to a person) or fail";
    validator.checkChoice(policy, UNKNOWN_OUTCOME_POLICIES, message);
  }

  private void checkMethod(DefinitionNode with, VariableScope variables) {
    String method = validator.requiredText(with, "method", "a call of http");
    if (Expressions.isExpression(method)) {
      validator.readExpression(with.at("method"), variables);
    } else if (!method.isEmpty() && !METHODS.contains(method.toUpperCase(Locale.ROOT))) {
      validator.addError(with.at("method"), "must be an HTTP method such as get or post");
    }
  }

  private void checkStringMap(DefinitionNode location, VariableScope variables) {
    if (!location.isPresent()) {
      return;
    }
    if (location.node().isTextual()) {
      validator.readExpression(location, variables);
    } else if (validator.requireObject(location, "it")) {
      for (String name : location.fieldNames()) {
        if (!location.at(name).node().isTextual()) {
          validator.addError(location.at(name), "must be a string; put it in quotes");
        }
      }
      validator.readTemplate(location, variables);
    }
  }
}
