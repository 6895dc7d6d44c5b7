package io.signalbox.agents.hands.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.hands.kit.Hand;
import io.signalbox.agents.hands.kit.Marker;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.kit.Shortened;
import io.signalbox.agents.hands.outcome.Ending;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.agents.sse.SseEvent;
import io.signalbox.agents.sse.SseParser;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.a2a.Older;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A client for one remote agent. Callers use A2A 1.0, and the client translates if the agent uses
 * an older version.
 *
 * @param http sends each request as {@code call: http} would
 * @param with the endpoint, headers and secrets of those requests
 */
record Peer(Hand http, Perform order, ObjectNode with, boolean older) {
  private static final Set<Integer> OTHER_VERSION = Set.of(-32601, -32009);

  /**
   * Error codes after which the agent may have acted: internal error and invalid agent response.
   */
  private static final Set<Integer> BROKEN = Set.of(-32603, -32006);

  /**
   * Returns a client for the address in the agent card at this endpoint. Credentials are sent only
   * to the card's own origin.
   */
  Peer byCard() throws Setback {
    JsonNode card = content(with.deepCopy().put("method", "GET"));
    Optional<JsonNode> newer =
        rpc(card.path("supportedInterfaces"), "protocolBinding")
            .filter(it -> it.path("protocolVersion").asText().startsWith("1"))
            .findFirst();
    String address =
        newer
            .or(() -> rpc(card.path("supportedInterfaces"), "protocolBinding").findFirst())
            .or(() -> rpc(card.path("additionalInterfaces"), "transport").findFirst())
            .orElse(card)
            .path("url")
            .asText();
    if (address.isEmpty()) {
      throw Setback.invalid("The agent card contains no address for JSON-RPC.");
    }
    if ((with.has("headers") || with.path("endpoint").has("authentication"))
        && !origin(address).equals(origin(with.at("/endpoint/uri").asText()))) {
      throw Setback.failed(
          "authorization",
          403,
          "The agent card points to "
              + origin(address)
              + ", which the credential is not for. Credentials are sent only to the card's own"
              + " origin.");
    }
    ObjectNode there = with.deepCopy();
    there.withObjectProperty("endpoint").put("uri", address);
    return new Peer(http, order, there, newer.isEmpty());
  }

  private static Stream<JsonNode> rpc(JsonNode interfaces, String field) {
    return interfaces.valueStream().filter(it -> it.path(field).asText().equals("JSONRPC"));
  }

  private static String origin(String address) {
    return address.replaceFirst("(?s)(://[^/?#]*).*", "$1").toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the result, or each event of a stream. If the agent does not support the method in one
   * protocol version, the request is repeated in the other.
   */
  List<JsonNode> ask(String method, JsonNode params) throws Setback {
    List<JsonNode> replies = replies(method, params, older);
    boolean other = OTHER_VERSION.contains(replies.getFirst().at("/error/code").asInt());
    List<JsonNode> results = new ArrayList<>();
    for (JsonNode reply : other ? replies(method, params, !older) : replies) {
      if (!reply.has("result")) {
        boolean declined =
            results.isEmpty()
                && reply.has("error")
                && !BROKEN.contains(reply.at("/error/code").asInt());
        var error =
            Setback.error(
                "communication",
                declined ? 422 : 502,
                "The remote agent answered " + Shortened.of(reply.toString()));
        throw new Setback(
            Stake.of(A2a.acts(method), order)
                .outcome(declined ? new Ending.Declined(error) : new Ending.Broken(error)));
      }
      results.add(
          older == other ? reply.get("result") : Older.readResult(method, reply.get("result")));
    }
    return results;
  }

  private List<JsonNode> replies(String method, JsonNode params, boolean old) throws Setback {
    ObjectNode request = with.deepCopy().put("method", "POST");
    String version = old ? Older.VERSION : A2a.VERSION;
    request
        .withObjectProperty("headers")
        .put(A2a.HEADER, version)
        .put("Accept", "application/json, text/event-stream")
        .put(
            "Idempotency-Key",
            A2a.acts(method)
                ? Marker.of(order).text() + "-" + version
                : UUID.randomUUID().toString());
    request
        .putObject("body")
        .put("jsonrpc", "2.0")
        .put("id", 1)
        .put("method", old ? Older.method(method) : method)
        .set("params", old ? Older.writeParams(method, params) : params);
    JsonNode content = content(request);
    List<JsonNode> events =
        SseParser.parseAll(content.asText()).stream()
            .map(SseEvent::data)
            .filter(it -> !it.isBlank())
            .map(it -> Chat.arguments(TextNode.valueOf(it)))
            .toList();
    return events.isEmpty() ? List.of(content) : events;
  }

  private JsonNode content(ObjectNode request) throws Setback {
    Outcome outcome = http.send(order.with(request));
    if (outcome instanceof Outcome.Succeeded ok) {
      return ok.result();
    }
    throw new Setback(outcome);
  }
}
