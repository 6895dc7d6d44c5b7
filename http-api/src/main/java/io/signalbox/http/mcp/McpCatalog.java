package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.Listing;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.Resource;
import io.signalbox.protocol.mcp.McpStanding;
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
  static final String AGENT = "agent.";
  static final String WORKFLOW = "workflow.";

  private static final String OWN = Origin.DIRECT;

  private final Rooms rooms;

  McpCatalog(Rooms rooms) {
    this.rooms = rooms;
  }

  CompletionStage<McpOffers> offers(Call call) {
    return rooms
        .catalog()
        .ask(
            CatalogReply.Mcp.class,
            to -> new CatalogCommand.McpStandings(Optional.of(call.tenant()), Optional.empty(), to))
        .thenApply(it -> new McpOffers(it.standings(), McpSight.of(call)::tool));
  }

  /** Returns the accepted instructions of the federated servers. */
  Optional<String> instructions(McpOffers offers) {
    String all =
        offers.seen().stream()
            .flatMap(it -> accepted(it).stream())
            .collect(Collectors.joining("\n\n"));
    return Optional.of(all).filter(it -> !it.isEmpty());
  }

  private static Optional<String> accepted(McpStanding it) {
    return it.accepted()
        .map(pins -> pins.path("instructions"))
        .filter(JsonNode::isTextual)
        .filter(text -> it.changes().stream().noneMatch(c -> c.item().equals("instructions")))
        .map(text -> it.server().name() + ": " + text.asText());
  }

  /** Finds a registered tool by name. */
  CompletionStage<Resource> tool(Call call, String name) {
    return rooms
        .catalog()
        .ask(
            CatalogReply.Found.class, to -> new CatalogCommand.Get(call.tenant(), "tool", name, to))
        .thenApply(CatalogReply.Found::resource);
  }

  /** Lists all tools that the caller may call, under names that every model accepts. */
  CompletionStage<ArrayNode> tools(Call call) {
    return offers(call)
        .thenCompose(
            offers ->
                everything(call)
                    .thenCompose(all -> useful(call, all))
                    .thenApply(
                        all -> {
                          Set<String> names = new HashSet<>();
                          all.forEach(it -> names.add(named(it)));
                          ArrayNode items = Json.object().putArray("tools");
                          for (Resource it : all) {
                            shown(offers, it)
                                .ifPresent(
                                    tool -> {
                                      tool.put("name", PlainNames.of(named(it), names::contains));
                                      tool.putObject("execution").put("taskSupport", "optional");
                                      items.add(tool);
                                    });
                          }
                          return items;
                        }));
  }

  /** Returns the tools, agents and workflows that the caller may see. */
  private CompletionStage<List<Resource>> everything(Call call) {
    McpSight sight = McpSight.of(call);
    return all(call, "tool")
        .thenCombine(
            all(call, "agent").thenCombine(all(call, "workflow"), List::of),
            (tools, others) ->
                Stream.of(tools, others.get(0), others.get(1))
                    .flatMap(List::stream)
                    .filter(it -> !it.namespace().equals(OWN) && sight.sees(named(it)))
                    .toList());
  }

  /** Removes the tools that policies deny to the caller for any arguments. */
  private CompletionStage<List<Resource>> useful(Call call, List<Resource> all) {
    List<String> tools =
        all.stream().filter(it -> it.kind().equals("tool")).map(Resource::name).toList();
    return rooms
        .access()
        .ask(
            AccessCommand.Reply.Barred.class,
            to -> new AccessCommand.AskBarred(call.tenant(), call.by().caller(), tools, to))
        .thenApply(
            barred ->
                all.stream()
                    .filter(it -> !it.kind().equals("tool") || !barred.tools().contains(it.name()))
                    .toList());
  }

  private static String named(Resource it) {
    return switch (it.kind()) {
      case "agent" -> AGENT + it.name();
      case "workflow" -> WORKFLOW + it.namespace() + "." + it.name();
      default -> it.name();
    };
  }

  /**
   * Returns the parameters with the tool's canonical name, whichever of its names the client used.
   */
  CompletionStage<JsonNode> meant(Call call, String method, JsonNode params) {
    String name = params.path("name").asText();
    if (!method.equals("tools/call") || !PlainNames.mayStand(name)) {
      return CompletableFuture.completedStage(params);
    }
    return exists(call, name)
        .thenCompose(
            own -> {
              String other = PlainNames.meant(name);
              return own
                  ? CompletableFuture.completedStage(name)
                  : exists(call, other)
                      .thenCompose(
                          there ->
                              there
                                  ? CompletableFuture.completedStage(other)
                                  : PlainNames.mayBeDigested(name)
                                      ? everything(call).thenApply(all -> digested(all, name))
                                      : CompletableFuture.completedStage(name));
            })
        .thenApply(own -> ((ObjectNode) params.deepCopy()).put("name", own));
  }

  private static String digested(List<Resource> all, String plain) {
    return all.stream()
        .map(McpCatalog::named)
        .filter(it -> PlainNames.digested(it).equals(plain))
        .findFirst()
        .orElse(plain);
  }

  /**
   * Returns whether the tool exists. A tool that the caller may not see does not exist under any
   * name.
   */
  private CompletionStage<Boolean> exists(Call call, String name) {
    if (!McpSight.of(call).sees(name)) {
      return CompletableFuture.completedStage(false);
    }
    if (name.startsWith(AGENT) || name.startsWith(WORKFLOW)) {
      return CompletableFuture.completedStage(true);
    }
    return tool(call, name)
        .thenApply(_ -> true)
        .exceptionallyCompose(
            failure ->
                Problem.is(404, failure)
                    ? CompletableFuture.completedStage(false)
                    : CompletableFuture.failedStage(failure));
  }

  private static Optional<ObjectNode> shown(McpOffers offers, Resource it) {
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
  private static Optional<ObjectNode> tool(McpOffers offers, Resource it) {
    JsonNode body = it.body();
    JsonNode config = body.path("config");
    if (body.path("kind").asText().equals("mcp")) {
      return config.has("does") ? Optional.empty() : offers.tool(config, it.name());
    }
    ObjectNode tool = Json.object().put("name", it.name());
    tool.put("description", body.path("description").asText());
    tool.set("inputSchema", object(body.path("parameters")));
    ObjectNode hints = tool.putObject("annotations");
    String risk = body.path("risk").asText();
    hints.put("readOnlyHint", risk.equals("read"));
    hints.put("destructiveHint", risk.equals("destructive"));
    return Optional.of(tool);
  }

  private static ObjectNode agent(Resource it) {
    JsonNode body = it.body();
    String what = (body.path("role").asText() + ": " + body.path("goal").asText()).strip();
    ObjectNode tool = Json.object().put("name", AGENT + it.name());
    tool.put("description", "Asks the agent " + it.name() + ". " + what);
    ObjectNode schema = tool.putObject("inputSchema").put("type", "object");
    ObjectNode properties = schema.putObject("properties");
    properties.putObject("message").put("type", "string");
    properties
        .putObject("session")
        .put("type", "string")
        .put("description", "Goes on with an earlier conversation of this name");
    schema.putArray("required").add("message");
    return tool;
  }

  private static ObjectNode workflow(Resource it) {
    JsonNode document = it.body().path("document");
    ObjectNode tool = Json.object().put("name", WORKFLOW + it.namespace() + "." + it.name());
    tool.put(
        "description",
        document
            .path("summary")
            .asText(document.path("title").asText("Runs the workflow " + it.name())));
    tool.set("inputSchema", object(it.body().at("/input/schema/document")));
    return tool;
  }

  private static JsonNode object(JsonNode schema) {
    return schema.path("type").asText().equals("object")
        ? schema
        : Json.object().put("type", "object");
  }

  private CompletionStage<List<Resource>> all(Call call, String kind) {
    return new Listing(rooms, call.tenant()).all(kind);
  }
}
