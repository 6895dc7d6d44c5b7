package io.signalbox.runtime.definition;

import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.Task;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the DSL's {@code call: mcp} as a call of a federated server's tool. The transport only
 * identifies the server; the connection and the credential come from the server's registration. A
 * workflow therefore cannot reach an unregistered server.
 */
final class McpCall {
  private static final List<String> METHODS =
      List.of("tools/call", "prompts/get", "resources/read");
  private static final List<String> LISTS =
      List.of("tools/list", "prompts/list", "resources/list", "resources/templates/list");

  private McpCall() {}

  static Optional<Task> read(Compilation in, Place task, Names names) {
    Place with = task.at("with");
    if (!with.present()) {
      in.findings.fault(task, "a call of mcp needs 'with'");
      return Optional.empty();
    }
    if (!in.findings.object(with, "'with'")) {
      return Optional.empty();
    }
    in.findings.only(
        with, "a call of mcp", Set.of("protocolVersion", "method", "parameters", "transport"));
    String method = in.findings.requiredText(with, "method", "a call of mcp");
    if (LISTS.contains(method)) {
      in.findings.notBuilt(with.at("method"), "calls of " + method + " are");
    } else if (!method.isEmpty() && !METHODS.contains(method)) {
      in.findings.fault(with.at("method"), "must be one of " + String.join(", ", METHODS));
    }
    transport(in, with);
    in.findings.template(with, names);
    return Optional.of(new Task.Call(CallKind.TOOL, with.node()));
  }

  private static void transport(Compilation in, Place with) {
    Place transport = with.at("transport");
    if (!transport.present() || !transport.node().isObject() || transport.node().size() != 1) {
      in.findings.fault(with, "a call of mcp needs a 'transport' that is either http or stdio");
      return;
    }
    in.findings.only(transport, "a transport", Set.of("http", "stdio"));
    Place http = transport.at("http");
    if (http.present() && in.findings.object(http, "'http'")) {
      in.findings.only(
          http,
          "http, whose headers come from the federated server's registration,",
          Set.of("endpoint"));
      Place endpoint = http.at("endpoint");
      if (endpoint.node().isObject()) {
        in.findings.only(
            endpoint,
            "an endpoint, whose credential comes from the federated server's registration,",
            Set.of("uri"));
        in.findings.requiredText(endpoint, "uri", "an endpoint");
      } else {
        in.findings.requiredText(http, "endpoint", "a transport over http");
      }
    }
    Place stdio = transport.at("stdio");
    if (stdio.present() && in.findings.object(stdio, "'stdio'")) {
      in.findings.only(
          stdio,
          "stdio, whose environment comes from the federated server's registration,",
          Set.of("command", "arguments"));
      in.findings.requiredText(stdio, "command", "a transport over stdio");
    }
  }
}
