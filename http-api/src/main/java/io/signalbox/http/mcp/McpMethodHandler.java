package io.signalbox.http.mcp;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.mcp.McpFederatedOffers.Found;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpDirectRequest;
import io.signalbox.protocol.mcp.McpSessionCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Handles the MCP requests that have no external side effects and need no run. Methods block. */
record McpMethodHandler(
    McpDirectRequest.Sender servers, McpServerSessions sessions, McpCatalog catalog) {
  private static final List<String> LOG_LEVELS =
      List.of("debug", "info", "notice", "warning", "error", "critical", "alert", "emergency");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Returns the gateway's capabilities and server information. */
  JsonNode initializeResult(ApiCall call, String version) {
    ObjectNode description = describe(call, Json.object().put("protocolVersion", version));
    ObjectNode capabilities = description.withObjectProperty("capabilities");
    capabilities.withObjectProperty("resources").put("subscribe", true);
    capabilities.putObject("logging");
    if (version.equals(McpJsonRpc.TASKS_VERSION)) {
      ObjectNode tasks = capabilities.putObject("tasks");
      tasks.putObject("list");
      tasks.putObject("cancel");
      tasks.putObject("requests").putObject("tools").putObject("call");
    }
    McpVersionAdapter.adaptItem(version, description.path("serverInfo"));
    return description;
  }

  /** Returns the same information for {@code server/discover} of the stateless revision. */
  JsonNode discoverResult(ApiCall call) {
    JsonNode versions = Json.tree(McpStatelessProtocol.supportedVersions());
    ObjectNode description = describe(call, Json.object().set("supportedVersions", versions));
    McpStatelessProtocol.declareTasks(description.withObjectProperty("capabilities"));
    return description;
  }

  private ObjectNode describe(ApiCall call, ObjectNode description) {
    ObjectNode capabilities = description.putObject("capabilities");
    McpListChanges.LISTS.forEach(it -> capabilities.putObject(it).put("listChanged", true));
    capabilities.putObject("completions");
    description.set("serverInfo", McpJsonRpc.serverInfo());
    McpCatalogView view = join(catalog.personalView(call, "instructions"));
    catalog.instructions(view).ifPresent(it -> description.put("instructions", it));
    return description;
  }

  JsonNode handle(
      ApiCall call, String session, JsonNode capabilities, String method, JsonNode params) {
    return switch (method) {
      case "ping" -> Json.object();
      case "logging/setLevel" -> setLogLevel(call, session, params.path("level").asText());
      case "tools/list" ->
          Json.object()
              .set("tools", join(catalog.listedTools(join(catalog.view(call)), capabilities)));
      case "tools/call" ->
          McpToolSearch.answer(params, join(catalog.tools(join(catalog.view(call)), capabilities)));
      case "prompts/list" ->
          Json.object()
              .set("prompts", join(catalog.personalView(call, "prompts/")).offers().prompts());
      case "resources/list" -> join(catalog.listResources(call, method, "resources", "uri"));
      case "resources/templates/list" ->
          join(catalog.listResources(call, method, "resourceTemplates", "uriTemplate"));
      case "resources/subscribe", "resources/unsubscribe" ->
          subscribe(call, session, method, params.path("uri").asText());
      case "completion/complete" -> complete(call, session, params);
      default -> throw McpRequestException.methodNotFound(method);
    };
  }

  private JsonNode setLogLevel(ApiCall call, String session, String level) {
    if (!LOG_LEVELS.contains(level)) {
      throw McpRequestException.invalid(
          "level must be one of " + String.join(", ", LOG_LEVELS) + ".");
    }
    join(
        sessions.ask(
            call, session, to -> new McpSessionCommand.SetLevel(call.caller(), level, to)));
    return Json.object();
  }

  private JsonNode subscribe(ApiCall call, String session, String method, String uri) {
    Optional<Found> offered = join(catalog.offers(call)).resource(uri);
    Found found = offered.orElseThrow(() -> McpRequestException.resourceNotFound(uri));
    return forward(call, session, found, method, Json.object().put("uri", found.serverSideName()));
  }

  private JsonNode complete(ApiCall call, String session, JsonNode params) {
    McpFederatedOffers offers = join(catalog.offers(call));
    boolean prompt = params.at("/ref/type").asText().equals("ref/prompt");
    String reference = params.at(prompt ? "/ref/name" : "/ref/uri").asText();
    String unknown = "There is no prompt or resource named " + reference + " to complete.";
    Found found =
        (prompt ? offers.prompt(reference) : offers.resource(reference))
            .orElseThrow(() -> McpRequestException.invalid(unknown));
    JsonNode offered = found.serverStatus().offered().orElseGet(Json::object);
    if (!offered.path("capabilities").has("completions")) {
      return Json.tree(Map.of("completion", Map.of("values", List.of())));
    }
    ObjectNode forwarded = params.deepCopy();
    ((ObjectNode) forwarded.path("ref")).put(prompt ? "name" : "uri", found.serverSideName());
    return forward(call, session, found, "completion/complete", forwarded);
  }

  private JsonNode forward(
      ApiCall call, String session, Found found, String method, JsonNode params) {
    var server = found.serverStatus().server();
    Optional<String> ownSession = Optional.of(session).filter(it -> !it.isEmpty());
    var request =
        new McpDirectRequest(
            call.tenant(), server, call.caller().owner(), ownSession, method, params, TIMEOUT);
    return switch (join(servers.send(request, TIMEOUT.plusSeconds(30)))) {
      case McpDirectRequest.Answer.Result(JsonNode result) -> result;
      case McpDirectRequest.Answer.Failure(int code, String reason) ->
          throw new McpRequestException(code, reason);
    };
  }
}
