package io.signalbox.agents.tool.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.sse.SseEvent;
import io.signalbox.agents.sse.SseParser;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ErrorExcerpt;
import io.signalbox.agents.tool.support.IdempotencyMarker;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.a2a.A2aLegacyTranslator;
import io.signalbox.protocol.model.ChatFormat;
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
 * @param options the endpoint, headers and secrets of those requests
 */
record A2aClient(ToolExecutor http, Perform call, ObjectNode options, boolean legacy) {
  private static final Set<Integer> VERSION_MISMATCH_CODES = Set.of(-32601, -32009);

  /**
   * Error codes after which the agent may have acted: internal error and invalid agent response.
   */
  private static final Set<Integer> UNKNOWN_OUTCOME_CODES = Set.of(-32603, -32006);

  /**
   * Returns a client for the address in the agent card at this endpoint. Credentials are sent only
   * to the card's own origin.
   */
  A2aClient resolveFromCard() throws CallException {
    JsonNode card = send(options.deepCopy().put("method", "GET"));
    Optional<JsonNode> currentInterface =
        jsonRpcInterfaces(card.path("supportedInterfaces"), "protocolBinding")
            .filter(it -> it.path("protocolVersion").asText().startsWith("1"))
            .findFirst();
    String address =
        currentInterface
            .or(
                () ->
                    jsonRpcInterfaces(card.path("supportedInterfaces"), "protocolBinding")
                        .findFirst())
            .or(() -> jsonRpcInterfaces(card.path("additionalInterfaces"), "transport").findFirst())
            .orElse(card)
            .path("url")
            .asText();
    if (address.isEmpty()) {
      throw CallException.invalid("The agent card contains no address for JSON-RPC.");
    }
    if ((options.has("headers") || options.path("endpoint").has("authentication"))
        && !origin(address).equals(origin(options.at("/endpoint/uri").asText()))) {
      throw CallException.failed(
          "authorization",
          403,
          "The agent card points to "
              + origin(address)
              + ", which the credential is not for. Credentials are sent only to the card's own"
              + " origin.");
    }
    ObjectNode resolved = options.deepCopy();
    resolved.withObjectProperty("endpoint").put("uri", address);
    return new A2aClient(http, call, resolved, currentInterface.isEmpty());
  }

  private static Stream<JsonNode> jsonRpcInterfaces(JsonNode interfaces, String field) {
    return interfaces.valueStream().filter(it -> it.path(field).asText().equals("JSONRPC"));
  }

  private static String origin(String address) {
    return address.replaceFirst("(?s)(://[^/?#]*).*", "$1").toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the result, or each event of a stream. If the agent does not support the method in one
   * protocol version, the request is repeated in the other.
   */
  List<JsonNode> invoke(String method, JsonNode params) throws CallException {
    List<JsonNode> replies = post(method, params, legacy);
    boolean versionMismatch =
        VERSION_MISMATCH_CODES.contains(replies.getFirst().at("/error/code").asInt());
    List<JsonNode> results = new ArrayList<>();
    for (JsonNode reply : versionMismatch ? post(method, params, !legacy) : replies) {
      if (!reply.has("result")) {
        boolean declined =
            results.isEmpty()
                && reply.has("error")
                && !UNKNOWN_OUTCOME_CODES.contains(reply.at("/error/code").asInt());
        var error =
            CallException.error(
                "communication",
                declined ? 422 : 502,
                "The remote agent answered " + ErrorExcerpt.of(reply.toString()));
        throw new CallException(
            OutcomeClassifier.of(A2a.isMutating(method), call)
                .classify(
                    declined ? new CallEnding.Declined(error) : new CallEnding.ServerError(error)));
      }
      results.add(
          legacy == versionMismatch
              ? reply.get("result")
              : A2aLegacyTranslator.readResult(method, reply.get("result")));
    }
    return results;
  }

  private List<JsonNode> post(String method, JsonNode params, boolean useLegacy)
      throws CallException {
    ObjectNode request = options.deepCopy().put("method", "POST");
    String version = useLegacy ? A2aLegacyTranslator.VERSION : A2a.VERSION;
    request
        .withObjectProperty("headers")
        .put(A2a.HEADER, version)
        .put("Accept", "application/json, text/event-stream")
        .put(
            "Idempotency-Key",
            A2a.isMutating(method)
                ? IdempotencyMarker.of(call).text() + "-" + version
                : UUID.randomUUID().toString());
    request
        .putObject("body")
        .put("jsonrpc", "2.0")
        .put("id", 1)
        .put("method", useLegacy ? A2aLegacyTranslator.legacyMethodName(method) : method)
        .set("params", useLegacy ? A2aLegacyTranslator.writeParams(method, params) : params);
    JsonNode content = send(request);
    List<JsonNode> events =
        SseParser.parseAll(content.asText()).stream()
            .map(SseEvent::data)
            .filter(it -> !it.isBlank())
            .map(it -> ChatFormat.arguments(TextNode.valueOf(it)))
            .toList();
    return events.isEmpty() ? List.of(content) : events;
  }

  private JsonNode send(ObjectNode request) throws CallException {
    Outcome outcome = http.send(call.withArguments(request));
    if (outcome instanceof Outcome.Succeeded ok) {
      return ok.result();
    }
    throw new CallException(outcome);
  }
}
