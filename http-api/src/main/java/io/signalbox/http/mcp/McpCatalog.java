package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.McpServerCatalog;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.InternalTools;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.AttributeKey;

/**
 * Lists the tools, agents, workflows, prompts and resources that an MCP caller may use, so that
 * each role sees its own view of the server.
 */
record McpCatalog(
    ModuleClients modules,
    McpAccountOffers accounts,
    Function<String, Set<String>> unconfiguredTools,
    RefusalQueue refusals) {
  static final String AGENT_PREFIX = "agent.";
  static final String WORKFLOW_PREFIX = "workflow.";

  private static final AttributeKey<McpCatalogView> VIEW =
      AttributeKey.create("mcp-view", McpCatalogView.class);

  /** Returns whether the name is that of an agent or a workflow, which makes calls of its own. */
  static boolean isIndirect(String tool) {
    return tool.startsWith(AGENT_PREFIX) || tool.startsWith(WORKFLOW_PREFIX);
  }

  /**
   * Returns whether the name is that of the caller's agent, or of a workflow that may write. It
   * blocks.
   */
  boolean mayWriteIndirectly(ApiCall call, String tool) {
    if (!isIndirect(tool)) {
      return false;
    }
    McpCatalogView view = Blocking.join(view(call));
    var workflows = modules.catalog().workflows();
    return view.includes(tool)
        && view.definitions().stream()
            .filter(_ -> tool.startsWith(WORKFLOW_PREFIX))
            .filter(it -> McpCatalogView.canonicalName(it).equals(tool))
            .allMatch(it -> Blocking.join(workflows.mayWrite(call.tenant(), it.digest())));
  }

  /**
   * Returns whether the name is that of a workflow whose every write waits for a person. It blocks.
   */
  boolean hasOnlyReviewedWrites(ApiCall call, String tool) {
    var workflows = modules.catalog().workflows();
    return tool.startsWith(WORKFLOW_PREFIX)
        && Blocking.join(view(call)).definitions().stream()
            .filter(it -> McpCatalogView.canonicalName(it).equals(tool))
            .allMatch(
                it -> Blocking.join(workflows.hasOnlyReviewedWrites(call.tenant(), it.digest())));
  }

  /** Counts the call of a missing or forbidden tool, which gets no run. It blocks. */
  void countIfUnknown(ApiCall call, String tool) {
    McpCatalogView view = Blocking.join(view(call));
    if (!view.includes(tool) || (view.tool(tool).isEmpty() && !isIndirect(tool))) {
      refusals.add(call.caller(), "tool:" + tool, ErrorCode.TOOL_NOT_FOUND.id());
    }
  }

  CompletionStage<McpCatalogView> view(ApiCall call) {
    Optional<McpCatalogView> known = call.request().getAttribute(VIEW);
    if (known.isPresent()) {
      return CompletableFuture.completedStage(known.get());
    }
    McpServerCatalog servers = modules.catalogFor(call).mcpServers();
    return servers.listing(call.tenant()).thenApply(it -> McpCatalogView.of(call, it));
  }

  /** Returns the request with its view, so that all its steps share one look at the catalog. */
  CompletionStage<ApiCall> withView(ApiCall call) {
    return view(call).thenApply(it -> call.withAttribute(VIEW, it));
  }

  /** Returns whether a request from {@link #withView} calls the given one of the search tools. */
  static boolean callsSearchTool(ApiCall call, String method, JsonNode params, String tool) {
    return method.equals("tools/call")
        && params.path("name").asText().equals(tool)
        && call.request().getAttribute(VIEW).filter(McpCatalogView::searches).isPresent();
  }

  /** Returns a listing that may be a second old, and costs no query while nothing changes. */
  CompletionStage<McpServerCatalog.Listing> recentListing(ApiCall call) {
    return modules.catalog().mcpServers().listing(call.tenant());
  }

  CompletionStage<McpFederatedOffers> offers(ApiCall call) {
    return view(call).thenApply(McpCatalogView::offers);
  }

  /** Returns the result of a method that lists resources or their templates. */
  CompletionStage<JsonNode> listResources(
      ApiCall call, String method, String kind, String uriField) {
    var listed = view(call);
    return listed.thenCompose(
        view ->
            accounts
                .listResources(view, method)
                .thenApply(
                    own -> Json.object().set(kind, view.offers().resources(kind, uriField, own))));
  }

  /**
   * Returns the view in which the items under these keys have the forms of the caller's accounts.
   */
  CompletionStage<McpCatalogView> personalView(ApiCall call, String keyPrefix) {
    Predicate<McpServerStatus> hasItem =
        it ->
            it.accepted().orElseGet(Json::object).properties().stream()
                .anyMatch(item -> item.getKey().startsWith(keyPrefix));
    return view(call).thenCompose(view -> accounts.personalize(view, hasItem));
  }

  /** Returns the accepted instructions of the federated servers. */
  Optional<String> instructions(McpCatalogView view) {
    Stream<String> instructions =
        view.visibleServers().stream().flatMap(it -> acceptedInstructions(it).stream());
    String all = instructions.collect(Collectors.joining("\n\n"));
    return Optional.of(all).filter(it -> !it.isEmpty());
  }

  private static Optional<String> acceptedInstructions(McpServerStatus it) {
    var pinned = it.accepted().map(pins -> pins.path("instructions")).filter(JsonNode::isTextual);
    return pinned
        .filter(text -> it.changes().stream().noneMatch(c -> c.item().equals("instructions")))
        .map(text -> it.server().name() + ": " + text.asText());
  }

  /** Returns the result of {@code tools/list} for a client with these capabilities. */
  CompletionStage<ArrayNode> listedTools(McpCatalogView view, JsonNode capabilities) {
    return view.searches()
        ? findOmitted(view).thenApply(it -> McpToolSearch.definitions(services(view, it)))
        : tools(view, capabilities);
  }

  /** Names the servers first, and then the other tools by the first part of their names. */
  private static List<String> services(McpCatalogView view, Set<String> omitted) {
    Predicate<CatalogResource> isUsable = it -> !omitted.contains(McpCatalogView.canonicalName(it));
    List<CatalogResource> usable = view.definitions().stream().filter(isUsable).toList();
    var local = usable.stream().filter(it -> McpCatalogView.serverOf(it).isEmpty());
    return Stream.concat(
            usable.stream().flatMap(it -> McpCatalogView.serverOf(it).stream()).sorted(),
            local.map(it -> McpCatalogView.canonicalName(it).replaceFirst("\\..*", "")).sorted())
        .distinct()
        .toList();
  }

  /** Lists the tools that the caller may call, and that its own accounts offer. */
  CompletionStage<ArrayNode> tools(McpCatalogView view, JsonNode capabilities) {
    return accounts.personalize(view, _ -> true).thenCompose(it -> knownTools(it, capabilities));
  }

  /** Lists tools without asking a server. */
  CompletionStage<ArrayNode> knownTools(McpCatalogView view, JsonNode capabilities) {
    return findOmitted(view).thenApply(it -> render(view, view.definitions(), it, capabilities));
  }

  /** Finds the tools that have no credentials, or that policies deny for any arguments. */
  private CompletionStage<Set<String>> findOmitted(McpCatalogView view) {
    var definitions = view.definitions().stream().filter(it -> it.kind().equals("tool"));
    List<String> tools = definitions.map(CatalogResource::name).toList();
    var policies = modules.access().policies();
    return policies
        .findDeniedTools(view.caller().tenant(), view.caller().caller(), tools)
        .thenApply(denied -> Sets.union(denied, unconfiguredTools.apply(view.caller().tenant())));
  }

  private static ArrayNode render(
      McpCatalogView view, List<CatalogResource> all, Set<String> omitted, JsonNode capabilities) {
    Set<String> names = all.stream().map(McpCatalogView::canonicalName).collect(Collectors.toSet());
    McpFederatedOffers offers = view.offers();
    ArrayNode items = Json.MAPPER.createArrayNode();
    for (CatalogResource it : all) {
      String name = McpCatalogView.canonicalName(it);
      Optional<ObjectNode> tool =
          omitted.contains(name) ? Optional.empty() : toMcpTool(offers, it, capabilities);
      if (tool.isPresent()) {
        if (view.server().isEmpty()) {
          tool.get().put("name", PortableToolNames.encode(name, names::contains));
        }
        tool.get().putObject("execution").put("taskSupport", "optional");
        items.add(tool.get());
      }
    }
    return items;
  }

  /**
   * Returns the parameters with the tool's canonical name, whichever of its names the client used.
   * A call through the search becomes a direct call, so the same rules apply to both.
   */
  CompletionStage<JsonNode> resolveToolName(ApiCall call, String method, JsonNode params) {
    if (!method.equals("tools/call") || !(params instanceof ObjectNode sent)) {
      return CompletableFuture.completedStage(params);
    }
    boolean isWrapped = callsSearchTool(call, method, params, McpToolSearch.CALL);
    ObjectNode direct = isWrapped ? McpToolSearch.unwrap(sent) : Json.object().setAll(sent);
    return view(call).thenApply(it -> direct.put("name", it.resolve(direct.path("name").asText())));
  }

  private static Optional<ObjectNode> toMcpTool(
      McpFederatedOffers offers, CatalogResource it, JsonNode capabilities) {
    return switch (it.kind()) {
      case "agent" -> Optional.of(agent(it));
      case "workflow" -> Optional.of(workflow(it));
      default -> tool(offers, it, capabilities);
    };
  }

  /**
   * Converts a registered tool. For a federated server only the accepted definition is shown, and
   * nothing if that definition has changed.
   */
  private static Optional<ObjectNode> tool(
      McpFederatedOffers offers, CatalogResource it, JsonNode capabilities) {
    JsonNode body = it.body();
    JsonNode config = body.path("config");
    if (body.path("kind").asText().equals("mcp")) {
      return config.has("does") ? Optional.empty() : offers.tool(config, capabilities);
    }
    ObjectNode tool = Json.object().put("name", it.name());
    tool.put("description", body.path("description").asText());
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
    String title = document.path("title").asText("Runs the workflow " + it.name());
    tool.put("description", document.path("summary").asText(title));
    JsonNode schema = objectSchema(it.body().at("/input/schema/document"));
    boolean isCrew = it.namespace().equals(InternalTools.CREWS);
    tool.set("inputSchema", isCrew ? McpAgentArguments.withAttachments(schema) : schema);
    return tool;
  }

  static JsonNode objectSchema(JsonNode schema) {
    return schema.path("type").asText().equals("object")
        ? schema
        : Json.object().put("type", "object");
  }
}
