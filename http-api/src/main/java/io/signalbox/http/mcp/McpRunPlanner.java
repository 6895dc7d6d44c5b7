package io.signalbox.http.mcp;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.run.RunView;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Chooses the run that serves a request for a tool, a prompt or a resource. Methods block.
 *
 * @param meta the client's metadata for the server, which the run's input records
 * @param mayRepeat whether the run's reviewers must be told that it may repeat an earlier request
 */
record McpRunPlanner(
    McpCatalog catalog, ApiCall call, String run, JsonNode meta, boolean mayRepeat) {
  /** The run to start, and the function that converts its output to the result. */
  record RunPlan(RunStarter.StartRequest startRequest, Function<RunView, JsonNode> result) {}

  RunPlan plan(String method, JsonNode params) {
    String name = params.path("name").asText();
    JsonNode arguments = params.path("arguments");
    return switch (method) {
      case "prompts/get" -> planPrompt(name, arguments);
      case "resources/read" -> planResource(params.path("uri").asText());
      default -> planTool(name, arguments.isObject() ? arguments : Json.object());
    };
  }

  private RunPlan planPrompt(String name, JsonNode arguments) {
    var found = join(catalog.offers(call)).prompt(name);
    McpFederatedOffers.Found prompt =
        found.orElseThrow(() -> McpRequestException.invalid("There is no prompt " + name + "."));
    ObjectNode request = Json.object().put("name", prompt.serverSideName());
    if (arguments.isObject()) {
      request.set("arguments", arguments);
    }
    String tool = prompt.serverStatus().server().name() + ".get-prompt";
    return new RunPlan(callTool(tool, request, Map.of()), McpResults::raw);
  }

  private RunPlan planResource(String uri) {
    var offered = join(catalog.offers(call)).resource(uri);
    McpFederatedOffers.Found resource =
        offered.orElseThrow(() -> McpRequestException.resourceNotFound(uri));
    String tool = resource.serverStatus().server().name() + ".read-resource";
    return new RunPlan(
        callTool(tool, Json.object().put("uri", resource.serverSideName()), Map.of()),
        view -> McpResults.withGatewayUris(resource, uri, McpResults.raw(view)));
  }

  /**
   * Fails in the same way for a tool that does not exist and for one that the caller may not see.
   */
  RunPlan planTool(String name, JsonNode arguments) {
    McpCatalogView view = join(catalog.view(call));
    if (!view.includes(name)) {
      throw McpRequestException.invalid("Unknown tool: " + name);
    }
    Optional<CatalogResource> tool = view.tool(name);
    boolean raw = tool.filter(it -> it.body().path("kind").asText().equals("mcp")).isPresent();
    Map<String, String> labels = new HashMap<>(McpTasks.labels(call, name, raw));
    if (mayRepeat) {
      labels.put(ReservedLabels.MCP_MAY_REPEAT, "true");
    }
    return new RunPlan(
        tool.isPresent()
            ? callTool(name, arguments, labels)
            : callAgentOrWorkflow(name, arguments, labels),
        raw ? McpResults::raw : McpResults::structured);
  }

  private RunStarter.StartRequest callAgentOrWorkflow(
      String name, JsonNode arguments, Map<String, String> labels) {
    if (name.startsWith(McpCatalog.AGENT_PREFIX)) {
      String agent = name.substring(McpCatalog.AGENT_PREFIX.length());
      ObjectNode input = McpAgentArguments.message(arguments).put("agent", agent);
      input.put("session", arguments.path("session").asText(run));
      input.set("data", Json.object());
      return builtin("ask-agent", input, labels);
    }
    int start = McpCatalog.WORKFLOW_PREFIX.length();
    int dot = name.indexOf('.', start);
    if (!name.startsWith(McpCatalog.WORKFLOW_PREFIX) || dot <= start) {
      throw McpRequestException.invalid("Unknown tool: " + name);
    }
    String namespace = name.substring(start, dot);
    String workflow = name.substring(dot + 1);
    return new RunStarter.StartRequest(
        namespace, workflow, Optional.empty(), arguments, labels, Optional.of(run), false);
  }

  private RunStarter.StartRequest callTool(
      String tool, JsonNode arguments, Map<String, String> labels) {
    ObjectNode input = Json.object().put("tool", tool);
    input.set("arguments", arguments);
    if (!meta.isEmpty()) {
      input.set("meta", meta);
    }
    return builtin("call-tool", input, labels);
  }

  private RunStarter.StartRequest builtin(
      String workflow, JsonNode input, Map<String, String> labels) {
    var id = Optional.of(run);
    return new RunStarter.StartRequest(
        MessageOrigin.SYSTEM_NAMESPACE, workflow, Optional.empty(), input, labels, id, true);
  }
}
