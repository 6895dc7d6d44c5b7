package io.signalbox.agents.tool.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.signalbox.agents.tool.http.RedirectFollower.LastExchange;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.HttpStatusClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;

/** Sends an HTTP call and converts its response to the form that the caller requested. */
public final class HttpCallRunner {
  private static final Set<String> ALWAYS_SECRET =
      Set.of("Authorization", "Cookie", "Set-Cookie", "Proxy-Authorization");

  private HttpCallRunner() {}

  /**
   * Sends the call.
   *
   * @param mask masks secrets in the response body before it is parsed
   */
  public static Outcome execute(
      HttpCallScope http,
      PreparedHttpCall call,
      RequestAuthorization authorization,
      UnaryOperator<ByteString> mask)
      throws CallException {
    var exchange = RedirectFollower.follow(http, call, authorization);
    var unmasked = exchange.response();
    var response =
        new OutboundResponse(unmasked.status(), unmasked.headers(), mask.apply(unmasked.body()));
    if (!response.isSuccess() && !(call.redirect() && is3xx(response))) {
      return call.classifier().classify(classify(http, call, exchange, response));
    }
    return ToolOutcomes.succeeded(toResult(call, exchange.request(), response));
  }

  private static CallEnding classify(
      HttpCallScope http, PreparedHttpCall call, LastExchange exchange, OutboundResponse response) {
    var sent = exchange.request();
    String detail =
        "%s %s answered %d: %s"
            .formatted(sent.method(), sent.uri().getPath(), response.status(), response.excerpt());
    var retryAfter = RetryAfterHeader.of(response, http.now());
    var error =
        new Outcome.Failed(errorKind(response.status()), response.status(), detail, retryAfter);
    if (exchange.isFollowUpRead(call)) {
      return new CallEnding.ResponseUnreadable(error);
    }
    var absent = alreadyAbsentResult(call, exchange, response);
    return HttpStatusClassifier.classify(
        call.method(), response.status(), response.excerpt(), error, absent);
  }

  /** Returns the result of a call whose goal an earlier attempt already reached. */
  private static JsonNode alreadyAbsentResult(
      PreparedHttpCall call, LastExchange exchange, OutboundResponse response) {
    return call.output() == PreparedHttpCall.Output.RESPONSE
        ? describeExchange(call, exchange.request(), response, NullNode.getInstance())
        : NullNode.getInstance();
  }

  private static boolean is3xx(OutboundResponse response) {
    return response.status() >= 300 && response.status() < 400;
  }

  /** Returns the DSL's standard error kind for a status. */
  static String errorKind(int status) {
    return switch (status) {
      case 401 -> "authentication";
      case 403 -> "authorization";
      default -> "communication";
    };
  }

  private static JsonNode toResult(
      PreparedHttpCall call, OutboundRequest request, OutboundResponse response)
      throws CallException {
    return switch (call.output()) {
      case CONTENT -> ResponseBodyParser.parse(response, call.classifier());
      case RAW -> ResponseBodyParser.base64(response);
      case RESPONSE ->
          describeExchange(
              call, request, response, ResponseBodyParser.parse(response, call.classifier()));
    };
  }

  private static JsonNode describeExchange(
      PreparedHttpCall call, OutboundRequest request, OutboundResponse response, JsonNode content) {
    var result = Json.object();
    var requestJson = result.putObject("request");
    requestJson.put("method", request.method());
    requestJson.put("uri", request.uri().toString());
    copyHeaders(requestJson.putObject("headers"), request.headers(), call.secretHeaders());
    result.put("statusCode", response.status());
    copyHeaders(result.putObject("headers"), response.headers().map(), Set.of());
    result.set("content", content);
    return result;
  }

  /** Omits credentials, because results are journalled. */
  private static void copyHeaders(
      ObjectNode target, Map<String, List<String>> headers, Set<String> secret) {
    var hidden = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    hidden.addAll(ALWAYS_SECRET);
    hidden.addAll(secret);
    Maps.filterKeys(headers, name -> !hidden.contains(name))
        .forEach((name, values) -> target.put(name, String.join(", ", values)));
  }
}
