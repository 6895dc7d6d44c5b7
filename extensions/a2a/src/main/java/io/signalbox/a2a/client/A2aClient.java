package io.signalbox.a2a.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.a2a.wire.A2a;
import io.signalbox.a2a.wire.A2aLegacyTranslator;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ErrorExcerpt;
import io.signalbox.agents.tool.support.IdempotencyMarker;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.A2aMethods;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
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

  /** The path of the agent card before version 0.3. */
  private static final String OLD_CARD = "/.well-known/agent.json";

  /**
   * Error codes after which the agent may have acted: internal error and invalid agent response.
   */
  private static final Set<Integer> UNKNOWN_OUTCOME_CODES = Set.of(-32603, -32006);

  /**
   * Returns a client for the address in the agent card at this endpoint. Credentials are sent only
   * to the card's own origin.
   */
  A2aClient resolveFromCard() throws CallException {
    String cardUrl = options.at("/endpoint/uri").asText();
    A2aCardAddress address = A2aCardAddress.read(fetchCard(cardUrl), cardUrl);
    String origin = A2aCardAddress.comparableOrigin(address.url());
    if (hasCredential() && !origin.equals(A2aCardAddress.comparableOrigin(cardUrl))) {
      String detail =
          "The agent card points to "
              + origin
              + ", which the credential is not for. Credentials are sent only to the card's own"
              + " origin.";
      throw CallException.failed("authorization", 403, detail);
    }
    return new A2aClient(http, call, withUrl(address.url()), address.legacy());
  }

  private boolean hasCredential() {
    return options.has("headers")
        || !UpstreamAccess.of(options.path("endpoint")).equals(UpstreamAccess.NONE);
  }

  private ObjectNode withUrl(String url) {
    ObjectNode changed = options.deepCopy();
    changed.withObjectProperty("endpoint").put("uri", url);
    return changed;
  }

  private JsonNode fetchCard(String url) throws CallException {
    try {
      return get(url);
    } catch (CallException e) {
      if (e.failedStatus() == 404 && url.endsWith(A2a.CARD)) {
        try {
          return get(url.replace(A2a.CARD, OLD_CARD));
        } catch (CallException _) {
          throw e;
        }
      }
      throw e;
    }
  }

  /** A request without a credential may be redirected to another origin. */
  private JsonNode get(String url) throws CallException {
    return send(withUrl(url).put("method", "GET").put("redirect", !hasCredential()));
  }

  /** Returns the result, or each event of a stream. */
  List<JsonNode> invoke(String method, JsonNode params) throws CallException {
    return results(method, exchange(method, params));
  }

  /**
   * Returns the JSON-RPC responses, of which there is at least one, with their results in version
   * 1.0. If the agent does not support the method in one protocol version, the request is repeated
   * in the other.
   */
  List<JsonNode> exchange(String method, JsonNode params) throws CallException {
    List<JsonNode> replies = post(method, params, legacy);
    boolean versionMismatch = VERSION_MISMATCH_CODES.contains(errorCode(replies));
    UnaryOperator<JsonNode> translate =
        it -> Json.object().set("result", A2aLegacyTranslator.readResult(method, it.get("result")));
    List<JsonNode> received = versionMismatch ? post(method, params, !legacy) : replies;
    return received.stream()
        .map(it -> legacy == versionMismatch || !it.hasNonNull("result") ? it : translate.apply(it))
        .toList();
  }

  /** Returns the error code of the first response, or 0 if it is no error. */
  static int errorCode(List<JsonNode> replies) {
    return replies.getFirst().at("/error/code").asInt();
  }

  /** Returns the results of the responses, and throws if one of them is an error. */
  List<JsonNode> results(String method, List<JsonNode> replies) throws CallException {
    List<JsonNode> results = new ArrayList<>();
    for (JsonNode reply : replies) {
      if (!reply.has("result") || (reply.get("result").isNull() && reply.hasNonNull("error"))) {
        boolean isInDoubt = UNKNOWN_OUTCOME_CODES.contains(reply.at("/error/code").asInt());
        boolean declined = results.isEmpty() && reply.has("error") && !isInDoubt;
        String detail = "The remote agent answered " + ErrorExcerpt.of(reply.toString());
        var error = CallException.error("communication", declined ? 422 : 502, detail);
        var ending = declined ? new CallEnding.Declined(error) : new CallEnding.ServerError(error);
        throw new CallException(
            OutcomeClassifier.of(A2aMethods.isMutating(method), call).classify(ending));
      }
      results.add(reply.get("result"));
    }
    return results;
  }

  private List<JsonNode> post(String method, JsonNode params, boolean useLegacy)
      throws CallException {
    ObjectNode request = options.deepCopy().put("method", "POST");
    String version = useLegacy ? A2aLegacyTranslator.VERSION : A2a.VERSION;
    var headers = request.withObjectProperty("headers").put(A2a.HEADER, version);
    String key =
        A2aMethods.isMutating(method)
            ? IdempotencyMarker.of(call).text() + "-" + version
            : UUID.randomUUID().toString();
    headers.put("Accept", "application/json, text/event-stream").put("Idempotency-Key", key);
    var envelope = request.putObject("body").put("jsonrpc", "2.0").put("id", 1);
    envelope
        .put("method", useLegacy ? A2aMethods.legacyName(method) : method)
        .set("params", useLegacy ? A2aLegacyTranslator.writeParams(method, params) : params);
    JsonNode content = send(request);
    Stream<String> data = ServerSentEvents.readData(content.asText()).stream();
    List<JsonNode> events = data.map(it -> ChatFormat.arguments(TextNode.valueOf(it))).toList();
    return events.isEmpty() ? List.of(content) : events;
  }

  private JsonNode send(ObjectNode request) throws CallException {
    Outcome outcome = http.send(call.withArguments(request));
    if (outcome instanceof Outcome.Succeeded ok) {
      return ok.result();
    }
    throw new CallException(outcome);
  }

  /**
   * The JSON-RPC address that an agent card names.
   *
   * @param legacy whether the agent uses a version before 1.0 at this address
   */
  record A2aCardAddress(String url, boolean legacy) {
    private static final Pattern WILDCARD =
        Pattern.compile("https?://(0\\.0\\.0\\.0|\\[::])(:\\d+)?");
    private static final Pattern LOOPBACK =
        Pattern.compile("https?://(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?");

    /**
     * Reads the card. Many cards name the address on which their server listens, which is not valid
     * for a client on another host. The origin of the card itself then replaces that of the
     * address.
     */
    static A2aCardAddress read(JsonNode card, String cardUrl) throws CallException {
      Optional<JsonNode> current =
          jsonRpcInterfaces(card.path("supportedInterfaces"), "protocolBinding")
              .filter(it -> it.path("protocolVersion").asText().startsWith("1"))
              .findFirst();
      Stream<JsonNode> all =
          Stream.concat(
              jsonRpcInterfaces(card.path("supportedInterfaces"), "protocolBinding"),
              jsonRpcInterfaces(card.path("additionalInterfaces"), "transport"));
      String url = current.or(all::findFirst).orElse(card).path("url").asText();
      if (url.isEmpty()) {
        throw CallException.invalid("The agent card contains no address for JSON-RPC.");
      }
      String origin = url.startsWith("/") ? "" : origin(url);
      boolean unusable =
          origin.isEmpty()
              || WILDCARD.matcher(origin).matches()
              || (LOOPBACK.matcher(origin).matches()
                  && !LOOPBACK.matcher(origin(cardUrl)).matches());
      return new A2aCardAddress(
          unusable ? ConnectionTarget.originOf(cardUrl) + url.substring(origin.length()) : url,
          current.isEmpty());
    }

    private static Stream<JsonNode> jsonRpcInterfaces(JsonNode interfaces, String field) {
      return interfaces.valueStream().filter(it -> it.path(field).asText().equals("JSONRPC"));
    }

    /** Returns the scheme and the authority in lower case, without the scheme's default port. */
    static String comparableOrigin(String url) {
      return origin(url)
          .replaceFirst("^(https://.*):443$", "$1")
          .replaceFirst("^(http://.*):80$", "$1");
    }

    private static String origin(String url) {
      return ConnectionTarget.originOf(url).toLowerCase(Locale.ROOT);
    }
  }
}
