package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.CatalogLister;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.tool.InternalTools;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the tools, agents, workflows, prompts and resources that an MCP caller may use, so that
 * each role sees its own view of the server.
 */
final class McpCatalog {
  static final String AGENT_PREFIX = "agent.";
  static final String WORKFLOW_PREFIX = "workflow.";

  private static final String INTERNAL_NAMESPACE = MessageOrigin.SYSTEM_NAMESPACE;

  private static final String UNCONFIGURED =
      "Not set up: this gateway has no credentials for the tool's service. ";

  private final ModuleClients modules;
  private final Set<String> unconfiguredTools;

  McpCatalog(ModuleClients modules, Set<String> unconfiguredTools) {
    this.modules = modules;
    this.unconfiguredTools = Set.copyOf(unconfiguredTools);
  }

  CompletionStage<McpFederatedOffers> offers(ApiCall call) {
    return modules
        .catalog()
        .ask(
            CatalogReply.McpStatuses.class,
            replyTo ->
                new CatalogCommand.GetMcpStatus(
                    Optional.of(call.tenant()), Optional.empty(), replyTo))
        .thenApply(
            it -> new McpFederatedOffers(it.standings(), McpVisibility.of(call)::canCallTool));
  }

  /** Returns the accepted instructions of the federated servers. */
  Optional<String> instructions(McpFederatedOffers offers) {
    String all =
        offers.visibleServers().stream()
            .flatMap(it -> acceptedInstructions(it).stream())
            .collect(Collectors.joining("\n\n"));
    return Optional.of(all).filter(it -> !it.isEmpty());
  }

  private static Optional<String> acceptedInstructions(McpServerStatus it) {
    return it.accepted()
        .map(pins -> pins.path("instructions"))
        .filter(JsonNode::isTextual)
        .filter(text -> it.changes().stream().noneMatch(c -> c.item().equals("instructions")))
        .map(text -> it.server().name() + ": " + text.asText());
  }

  /** Finds a registered tool by name. */
  CompletionStage<CatalogResource> tool(ApiCall call, String name) {
    return modules
        .catalogFor(call)
        .ask(
            CatalogReply.Found.class,
            replyTo -> new CatalogCommand.Get(call.tenant(), "tool", name, replyTo))
        .thenApply(CatalogReply.Found::resource);
  }

  /** Lists all tools that the caller may call, under names that every model accepts. */
  CompletionStage<ArrayNode> tools(ApiCall call) {
    return offers(call)
        .thenCompose(
            offers ->
                visibleResources(call)
                    .thenCompose(all -> withoutDeniedTools(call, all))
                    .thenApply(
                        all -> {
                          Set<String> names = new HashSet<>();
                          all.forEach(it -> names.add(toolName(it)));
                          ArrayNode items = Json.object().putArray("tools");
                          for (CatalogResource it : all) {
                            toMcpTool(offers, it)
                                .ifPresent(
                                    tool -> {
                                      tool.put(
                                          "name",
                                          PortableToolNames.encode(toolName(it), names::contains));
                                      tool.putObject("execution").put("taskSupport", "optional");
                                      items.add(tool);
                                    });
                          }
                          return items;
                        }));
  }

  /** Returns the tools, agents and workflows that the caller may see. */
  private CompletionStage<List<CatalogResource>> visibleResources(ApiCall call) {
    McpVisibility visibility = McpVisibility.of(call);
    return listAll(call, "tool")
        .thenCombine(
            listAll(call, "agent").thenCombine(listAll(call, "workflow"), List::of),
            (tools, others) ->
                Stream.of(tools, others.get(0), others.get(1))
                    .flatMap(List::stream)
                    .filter(
                        it ->
                            !it.namespace().equals(INTERNAL_NAMESPACE)
                                && visibility.isVisible(toolName(it)))
                    .toList());
  }

  /** Removes the tools that policies deny to the caller for any arguments. */
  private CompletionStage<List<CatalogResource>> withoutDeniedTools(
      ApiCall call, List<CatalogResource> all) {
    List<String> tools =
        all.stream().filter(it -> it.kind().equals("tool")).map(CatalogResource::name).toList();
    return modules
        .access()
        .policies()
        .findDeniedTools(call.tenant(), call.caller().caller(), tools)
        .thenApply(
            denied ->
                all.stream()
                    .filter(it -> !it.kind().equals("tool") || !denied.contains(it.name()))
                    .toList());
  }

  private static String toolName(CatalogResource it) {
    return switch (it.kind()) {
      case "agent" -> AGENT_PREFIX + it.name();
      case "workflow" -> WORKFLOW_PREFIX + it.namespace() + "." + it.name();
      default -> it.name();
    };
  }

  /**
   * Returns the parameters with the tool's canonical name, whichever of its names the client used.
   */
  CompletionStage<JsonNode> resolveToolName(ApiCall call, String method, JsonNode params) {
    String name = params.path("name").asText();
    if (!method.equals("tools/call") || !PortableToolNames.mayBeEncoded(name)) {
      return CompletableFuture.completedStage(params);
    }
    return exists(call, name)
        .thenCompose(
            resolved -> {
              String decodedName = PortableToolNames.decode(name);
              return resolved
                  ? CompletableFuture.completedStage(name)
                  : exists(call, decodedName)
                      .thenCompose(
                          found ->
                              found
                                  ? CompletableFuture.completedStage(decodedName)
                                  : PortableToolNames.mayHaveHashSuffix(name)
                                      ? visibleResources(call)
                                          .thenApply(all -> findByHashedName(all, name))
                                      : CompletableFuture.completedStage(name));
            })
        .thenApply(resolved -> ((ObjectNode) params.deepCopy()).put("name", resolved));
  }

  private static String findByHashedName(List<CatalogResource> all, String portableName) {
    return all.stream()
        .map(McpCatalog::toolName)
        .filter(it -> PortableToolNames.withHashSuffix(it).equals(portableName))
        .findFirst()
        .orElse(portableName);
  }

  /**
   * Returns whether the tool exists. A tool that the caller may not see does not exist under any
   * name.
   */
  private CompletionStage<Boolean> exists(ApiCall call, String name) {
    if (!McpVisibility.of(call).isVisible(name)) {
      return CompletableFuture.completedStage(false);
    }
    if (name.startsWith(AGENT_PREFIX) || name.startsWith(WORKFLOW_PREFIX)) {
      return CompletableFuture.completedStage(true);
    }
    return tool(call, name)
        .thenApply(_ -> true)
        .exceptionallyCompose(
            failure ->
                ProblemException.hasStatus(404, failure)
                    ? CompletableFuture.completedStage(false)
                    : CompletableFuture.failedStage(failure));
  }

  private Optional<ObjectNode> toMcpTool(McpFederatedOffers offers, CatalogResource it) {
    return switch (it.kind()) {
      case "agent" -> Optional.of(agent(it));
      case "workflow" -> Optional.of(workflow(it));
      default -> tool(offers, it);
    };
  }

  /**
   * Converts a registered tool. For a federated server only the accepted definition is shown, and
   * nothing if that definition has changed.
   */
  private Optional<ObjectNode> tool(McpFederatedOffers offers, CatalogResource it) {
    JsonNode body = it.body();
    JsonNode config = body.path("config");
    if (body.path("kind").asText().equals("mcp")) {
      return config.has("does") ? Optional.empty() : offers.tool(config, it.name());
    }
    ObjectNode tool = Json.object().put("name", it.name());
    String notice = unconfiguredTools.contains(it.name()) ? UNCONFIGURED : "";
    tool.put("description", notice + body.path("description").asText());
    tool.set("inputSchema", objectSchema(body.path("parameters")));
    ObjectNode hints = tool.putObject("annotations");
    String risk = body.path("risk").asText();
    hints.put("readOnlyHint", risk.equals("read"));
    hints.put("destructiveHint", risk.equals("destructive"));
    return Optional.of(tool);
  }

  private static ObjectNode agent(CatalogResource it) {
    JsonNode body = it.body();
    String summary = (body.path("role").asText() + ": " + body.path("goal").asText()).strip();
    ObjectNode tool = Json.object().put("name", AGENT_PREFIX + it.name());
    tool.put("description", "Asks the agent " + it.name() + ". " + summary);
    tool.set("inputSchema", McpAgentArguments.schema());
    return tool;
  }

  private static ObjectNode workflow(CatalogResource it) {
    JsonNode document = it.body().path("document");
    ObjectNode tool = Json.object().put("name", WORKFLOW_PREFIX + it.namespace() + "." + it.name());
    tool.put(
        "description",
        document
            .path("summary")
            .asText(document.path("title").asText("Runs the workflow " + it.name())));
    JsonNode schema = objectSchema(it.body().at("/input/schema/document"));
    tool.set(
        "inputSchema",
        it.namespace().equals(InternalTools.CREWS)
            ? McpAgentArguments.withAttachments(schema)
            : schema);
    return tool;
  }

  static JsonNode objectSchema(JsonNode schema) {
    return schema.path("type").asText().equals("object")
        ? schema
        : Json.object().put("type", "object");
  }

  private CompletionStage<List<CatalogResource>> listAll(ApiCall call, String kind) {
    return new CatalogLister(modules, call).listAll(kind);
  }
}
