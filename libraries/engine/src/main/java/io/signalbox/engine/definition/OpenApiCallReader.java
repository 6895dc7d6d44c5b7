package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowTask;
import java.util.Optional;
import java.util.Set;

/** Reads {@code call: openapi}. The OpenAPI document is not loaded until the call is made. */
record OpenApiCallReader(DefinitionCompilation compilation, DefinitionValidator validator) {
  private static final String URL_PATTERN = "(?is)(https?://[^\\s/].*|file:///.+)";
  private static final String URL_EXPECTED =
      "must be a URI that begins with http://, https:// or file:///, or an expression ${ }";

  Optional<WorkflowTask> read(DefinitionNode task, VariableScope variables) {
    DefinitionNode with = task.at("with");
    var fields =
        Set.of(
            "document", "operationId", "parameters", "authentication", "tls", "output", "redirect");
    if (!validator.requireWith(task, "a call of openapi", fields)) {
      return Optional.empty();
    }
    String operation = validator.requiredText(with, "operationId", "a call of openapi");
    if (Expressions.isExpression(operation)) {
      validator.readExpression(with.at("operationId"), variables);
    }
    checkParameters(with.at("parameters"), variables);
    compilation.http.checkOutput(with);
    compilation.http.checkUnknownOutcome(task);
    DefinitionNode document = with.at("document");
    if (!document.isPresent() || !validator.requireObject(document, "'document'")) {
      return validator.reject(with, "a call of openapi needs 'document' with its 'endpoint'");
    }
    validator.allowOnly(document, "a document", Set.of("name", "endpoint"));
    ObjectNode arguments = with.node().deepCopy();
    compilation.authentications.readInto(arguments, with, variables);
    Optional<JsonNode> endpoint =
        compilation.endpoints.read(document, "a document", variables, URL_PATTERN, URL_EXPECTED);
    endpoint.ifPresent(it -> arguments.withObjectProperty("document").set("endpoint", it));
    return endpoint.map(_ -> new WorkflowTask.Call(CallKind.OPENAPI, arguments));
  }

  private void checkParameters(DefinitionNode location, VariableScope variables) {
    if (!location.isPresent()) {
      return;
    }
    if (!location.node().isObject() && !location.isExpression()) {
      validator.addError(location, "must be an object of names and values, or an expression ${ }");
    } else {
      validator.readTemplate(location, variables);
    }
  }
}
