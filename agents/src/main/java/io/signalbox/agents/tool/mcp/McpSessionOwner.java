package io.signalbox.agents.tool.mcp;

import static io.signalbox.protocol.mcp.McpToolMetadata.APPS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.mcp.McpSessionCommand;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The party to which a session at a server belongs. Calls share a session, and so the state that
 * the server keeps for it, only if their owners are equal. A {@code user} is a principal and its
 * end user, if any.
 */
sealed interface McpSessionOwner {
  /** Returns the client capabilities that are declared to the server. */
  default JsonNode capabilities() {
    return Json.object();
  }

  default List<String> user() {
    return List.of();
  }

  /** The gateway lists what a server offers to a client that lacks the given capabilities. */
  record OfGateway(List<String> lacking) implements McpSessionOwner {
    @Override
    public JsonNode capabilities() {
      ObjectNode all = Json.object();
      Stream.of("/sampling", "/roots", "/elicitation/form", "/elicitation/url")
          .forEach(all::withObject);
      all.putObject("extensions")
          .putObject(APPS)
          .putArray("mimeTypes")
          .add("text/html;profile=mcp-app");
      lacking.forEach(it -> all.remove(it.equals(APPS) ? "extensions" : it));
      return all;
    }
  }

  /** All callers of a server with {@code session: shared}. */
  record OfEveryone() implements McpSessionOwner {}

  /** A caller without a client session. A server learns the capabilities only once per session. */
  record OfCaller(List<String> user, JsonNode capabilities) implements McpSessionOwner {}

  /** The session of an MCP client. */
  record OfClient(List<String> user, String session, JsonNode capabilities)
      implements McpSessionOwner {}

  /** A run that calls a server with {@code session: run}. */
  record OfRun(List<String> user, RunId run) implements McpSessionOwner {}

  static List<String> userOf(Optional<Owner> owner) {
    return owner.stream()
        .flatMap(it -> Stream.concat(Stream.of(it.principal()), it.endUser().stream()))
        .toList();
  }

  /** Returns the owner of a client's requests, with the capabilities that the gateway relays. */
  static McpSessionOwner of(
      List<String> user, String session, McpSessionCommand.Reply.There client) {
    JsonNode declared = client.capabilities();
    ObjectNode relayed = Json.object();
    Stream.of("sampling", "elicitation", "roots")
        .filter(declared::has)
        .forEach(it -> relayed.set(it, declared.path(it)));
    if (declared.path("extensions").has(APPS)) {
      relayed.putObject("extensions").set(APPS, declared.path("extensions").path(APPS));
    }
    return client.version().equals(McpHandshake.STATELESS_VERSION)
        ? new OfCaller(user, relayed)
        : new OfClient(user, session, relayed);
  }
}
