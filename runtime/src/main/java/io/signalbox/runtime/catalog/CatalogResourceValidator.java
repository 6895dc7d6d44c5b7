package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.mcp.McpServerDefinition;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.support.net.HostNameSyntax;
import io.signalbox.protocol.tool.ToolDefinition;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Validates a resource before it is stored, and reports all errors at once. */
final class CatalogResourceValidator {
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,127}";
  private static final String NAME_RULE = "must have 1 to 128 letters, digits, '.', '_' and '-'";

  /** A server's name must be usable in a URI scheme. */
  private static final String SERVER_NAME = "[a-z][a-z0-9-]{0,62}";

  private static final String PREFIX = "([A-Za-z0-9][A-Za-z0-9._-]{0,62})?";
  private static final String APPROVER = "(role|user):.+";
  private static final Duration MAX_TIMEOUT = Duration.ofHours(1);
  private static final int MAX_CHECKS = 50;

  private final List<ValidationError> errors = new ArrayList<>();

  List<ValidationError> validate(AgentDefinition agent) {
    checkName(agent.name());
    String model = agent.model();
    boolean hasProvider = model.matches("[^/\\s]+/\\S+");
    check(hasProvider, "/model", "must be PROVIDER/MODEL, such as openai/gpt-5-mini");
    for (int i = 0; i < agent.tools().size(); i++) {
      String tool = agent.tools().get(i).replace('*', 'x');
      check(tool.matches(NAME), "/tools/" + i, "is not the name of a tool");
    }
    int calls = agent.limits().modelCalls();
    check(calls >= 1 && calls <= 1000, "/limits/modelCalls", "must be from 1 to 1000");
    if (model.startsWith("a2a/")) {
      String tool = model.substring("a2a/".length());
      check(agent.allowsTool(tool), "/tools", "must include the tool that the model names");
    }
    check(agent.limits().maxOutputTokens() >= 1, "/limits/maxOutputTokens", "must be 1 or more");
    agent.outputSchema().ifPresent(it -> checkSchema(it, "/outputSchema"));
    return errors;
  }

  List<ValidationError> validate(ToolDefinition tool, Set<String> builtins) {
    checkName(tool.name());
    boolean isBuiltIn = builtins.contains(tool.name());
    check(!isBuiltIn, "/name", "is the name of a built-in tool; choose another");
    String kindRule =
        "must be http, sql or a2a; tools of kind '" + tool.kind() + "' are not supported";
    check(Set.of("http", "sql", "a2a").contains(tool.kind()), "/kind", kindRule);
    checkSchema(tool.parameters(), "/parameters");
    tool.result().ifPresent(it -> checkSchema(it, "/result"));
    checkTimeout(tool.timeout());
    checkApprovers(tool.approvers());
    check(tool.config().isObject(), "/config", "must be an object");
    return errors;
  }

  List<ValidationError> validate(Guardrail guardrail) {
    check(guardrail.name().matches(NAME), "/name", NAME_RULE);
    int count = guardrail.checks().size();
    String countRule = "must hold from 1 to " + MAX_CHECKS + " checks";
    check(count >= 1 && count <= MAX_CHECKS, "/checks", countRule);
    for (int i = 0; i < count; i++) {
      check(!guardrail.checks().get(i).on().isEmpty(), "/checks/" + i + "/on", "must name a stage");
    }
    checkApprovers(guardrail.approvers());
    return errors;
  }

  List<ValidationError> validate(McpServerDefinition server) {
    String nameRule = "must be 1 to 63 of a-z, 0-9 and '-', a letter first: " + SERVER_NAME;
    check(server.name().matches(SERVER_NAME), "/name", nameRule);
    String prefixRule = "must be empty, or letters, digits, '.', '_' and '-', such as 'files.'";
    check(server.prefix().matches(PREFIX), "/prefix", prefixRule);
    checkTimeout(server.timeout());
    switch (server.reach()) {
      case McpTransportConfig.Http http -> checkUrl(http.url());
      case McpTransportConfig.Stdio stdio ->
          check(!stdio.command().isBlank(), "/command", "must name a program");
    }
    for (var tool : server.tools().entrySet()) {
      String pointer = "/tools/" + tool.getKey() + "/approvers";
      for (String approver : tool.getValue().approvers()) {
        check(approver.matches(APPROVER), pointer, "must be role:NAME or user:ID each");
      }
    }
    return errors;
  }

  private void checkName(String name) {
    check(name.matches(NAME), "/name", NAME_RULE + ", a letter or digit first");
  }

  private void checkSchema(JsonNode schema, String pointer) {
    check(schema.isObject(), pointer, "must be a JSON Schema object");
  }

  private void checkTimeout(Duration timeout) {
    boolean isInRange = timeout.isPositive() && timeout.compareTo(MAX_TIMEOUT) <= 0;
    check(isInRange, "/timeout", "must be more than 0 and at most PT1H");
  }

  private void checkApprovers(List<String> approvers) {
    for (int i = 0; i < approvers.size(); i++) {
      check(approvers.get(i).matches(APPROVER), "/approvers/" + i, "must be role:NAME or user:ID");
    }
  }

  private void checkUrl(String url) {
    try {
      URI uri = URI.create(url);
      boolean isWeb = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
      boolean isValid = isWeb && uri.getHost() != null && uri.getUserInfo() == null;
      check(
          isValid,
          "/url",
          HostNameSyntax.findUnderscore(url)
              .orElse("must be an http or https address without user and password"));
    } catch (IllegalArgumentException e) {
      errors.add(new ValidationError("/url", "is not an address: " + e.getMessage()));
    }
  }

  private void check(boolean isValid, String pointer, String message) {
    if (!isValid) {
      errors.add(new ValidationError(pointer, message));
    }
  }
}
