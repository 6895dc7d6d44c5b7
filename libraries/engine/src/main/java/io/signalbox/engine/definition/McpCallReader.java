package io.signalbox.engine.definition;

import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowTask;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the DSL's {@code call: mcp} as a call of a federated server's tool. The transport only
 * identifies the server; the connection and the credential come from the server's registration. A
 * workflow therefore cannot reach an unregistered server.
 */
final class McpCallReader {
  private static final List<String> METHODS =
      List.of("tools/call", "prompts/get", "resources/read");
  private static final List<String> LIST_METHODS =
      List.of("tools/list", "prompts/list", "resources/list", "resources/templates/list");

  static Optional<WorkflowTask> read(
      DefinitionValidator validator, DefinitionNode task, VariableScope variables) {
    DefinitionNode with = task.at("with");
    if (!validator.requireWith(
        task, "a call of mcp", Set.of("protocolVersion", "method", "parameters", "transport"))) {
      return Optional.empty();
    }
    String method = validator.requiredText(with, "method", "a call of mcp");
    if (LIST_METHODS.contains(method)) {
      validator.addUnsupported(with.at("method"), "calls of " + method + " are");
    } else if (!method.isEmpty() && !METHODS.contains(method)) {
      validator.addError(with.at("method"), "must be one of " + String.join(", ", METHODS));
    }
    checkTransport(validator, with);
    validator.readTemplate(with, variables);
    return Optional.of(new WorkflowTask.Call(CallKind.TOOL, with.node()));
  }

  private static void checkTransport(DefinitionValidator validator, DefinitionNode with) {
    DefinitionNode transport = with.at("transport");
    if (!transport.isPresent() || !transport.node().isObject() || transport.node().size() != 1) {
      validator.addError(with, "a call of mcp needs a 'transport' that is either http or stdio");
      return;
    }
    validator.allowOnly(transport, "a transport", Set.of("http", "stdio"));
    DefinitionNode http = transport.at("http");
    if (http.isPresent() && validator.requireObject(http, "'http'")) {
      String subject = "http, whose headers come from the federated server's registration,";
      validator.allowOnly(http, subject, Set.of("endpoint"));
      DefinitionNode endpoint = http.at("endpoint");
      if (endpoint.node().isObject()) {
        validator.allowOnly(
            endpoint,
            "an endpoint, whose credential comes from the federated server's registration,",
            Set.of("uri"));
        validator.requiredText(endpoint, "uri", "an endpoint");
      } else {
        validator.requiredText(http, "endpoint", "a transport over http");
      }
    }
    DefinitionNode stdio = transport.at("stdio");
    if (stdio.isPresent() && validator.requireObject(stdio, "'stdio'")) {
      String subject = "stdio, whose environment comes from the federated server's registration,";
      validator.allowOnly(stdio, subject, Set.of("command", "arguments"));
      validator.requiredText(stdio, "command", "a transport over stdio");
    }
  }
}
