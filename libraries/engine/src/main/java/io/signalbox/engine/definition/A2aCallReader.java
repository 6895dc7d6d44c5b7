package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.tool.A2aMethods;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the DSL's {@code call: a2a}. The resulting endpoint is that of the server or, if {@code
 * card} is true, that of the agent card.
 */
final class A2aCallReader {
  private static final String SUBJECT = "a call of a2a";

  static Optional<WorkflowTask> read(
      DefinitionCompilation compilation, DefinitionNode task, VariableScope names) {
    DefinitionValidator validator = compilation.validator;
    DefinitionNode with = task.at("with");
    if (!with.at("server").isPresent() && !with.at("agentCard").isPresent()) {
      return validator.reject(task, SUBJECT + " needs 'with' containing 'agentCard' or 'server'");
    }
    validator.allowOnly(with, SUBJECT, Set.of("method", "agentCard", "server", "parameters"));
    String method = validator.requiredText(with, "method", SUBJECT);
    if (!method.isEmpty() && !A2aMethods.METHODS.containsKey(method)) {
      validator.addError(
          with.at("method"), "must be one of " + new TreeSet<>(A2aMethods.METHODS.keySet()));
    }
    validator.readTemplate(with.at("parameters"), names);
    compilation.http.checkUnknownOutcome(task);
    boolean usesAgentCard = !with.at("server").isPresent();
    ObjectNode arguments = with.node().deepCopy();
    arguments.retain("method", "parameters").put("card", usesAgentCard);
    String pattern = HttpCallReader.URL_PATTERN;
    String expected = HttpCallReader.URL_EXPECTED;
    var endpoint =
        usesAgentCard
            ? compilation.endpoints.read(
                with.at("agentCard"), "an agent's card", names, pattern, expected)
            : compilation.endpoints.readEndpoint(with.at("server"), names, pattern, expected);
    return endpoint
        .<JsonNode>map(it -> it.isObject() ? it : Json.object().set("uri", it))
        .map(it -> new WorkflowTask.Call(CallKind.A2A, arguments.set("endpoint", it)));
  }
}
