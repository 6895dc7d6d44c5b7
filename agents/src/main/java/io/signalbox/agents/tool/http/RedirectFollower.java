package io.signalbox.agents.tool.http;

import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.HttpStatusClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.connection.SecretOrigins;
import io.signalbox.protocol.run.Outcome.Failed;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Sends a request, answers authentication challenges and follows redirects. Credentials are sent
 * only to their own origin.
 */
public final class RedirectFollower {
  private static final int MAX_CHALLENGES = 2;

  private RedirectFollower() {}

  /** The last request and its response. */
  record LastExchange(OutboundRequest request, OutboundResponse response) {
    /** Returns whether the request only fetches the result of a write that was already executed. */
    boolean isFollowUpRead(PreparedHttpCall call) {
      return call.classifier().writes() && !request.classifier().writes();
    }
  }

  static LastExchange follow(
      HttpCallScope http, PreparedHttpCall call, RequestAuthorization authorization)
      throws CallException {
    var origin = call.uri();
    var request = authorization.apply(http, call.toRequest());
    boolean writeApplied = false;
    try {
      for (int hops = 0; hops <= http.maxRedirects(); hops++) {
        var exchange =
            sendAuthenticated(http, request, sameOrigin(origin, request.uri()), authorization);
        // Only 307 and 308 state that the request was not executed.
        int status = exchange.response().status();
        writeApplied |=
            call.redirect() && request.classifier().writes() && status >= 301 && status <= 303;
        var next =
            switch (call.redirects()) {
              case NONE -> Optional.<OutboundRequest>empty();
              case RPC -> nextRpcRequest(exchange, hops < http.maxRedirects());
              case ALL -> nextRequest(call, exchange);
            };
        if (next.isEmpty()) {
          return exchange;
        }
        var identity = request.identity().filter(_ -> sameOrigin(origin, next.get().uri()));
        request = identity.map(next.get()::presenting).orElse(next.get());
      }
      String detail = "The request was redirected more than " + http.maxRedirects() + " times.";
      throw CallException.failed("communication", 508, detail);
    } catch (CallException e) {
      throw writeApplied
          ? new CallException(
              call.classifier().classify(new CallEnding.ResponseUnreadable(followUpError(e))))
          : e;
    }
  }

  /** Returns the error of a request that only fetches the result of an earlier write. */
  private static Failed followUpError(CallException e) {
    if (e.outcome() instanceof Failed failed) {
      return failed;
    }
    String detail = "The request was redirected, but the next request failed: " + e.getMessage();
    return CallException.error("communication", 502, detail);
  }

  /**
   * Returns whether the redirect changes the method to GET. For a write, this means that the server
   * has processed the request.
   */
  private static boolean turnsIntoGet(OutboundRequest request, OutboundResponse response) {
    return switch (response.status()) {
      case 303 -> !request.method().equals("HEAD");
      case 301, 302 -> request.method().equals("POST");
      default -> false;
    };
  }

  /**
   * Status 401 means that nothing was done, so the request may be repeated with other credentials.
   */
  static LastExchange sendAuthenticated(
      HttpCallScope http,
      OutboundRequest first,
      boolean isSameOrigin,
      RequestAuthorization authorization)
      throws CallException {
    var request = first;
    var response = http.send(request);
    for (int i = 0; i < MAX_CHALLENGES && response.status() == 401 && isSameOrigin; i++) {
      var retry = authorization.retryAfterUnauthorized(http, request, response);
      if (retry.isEmpty()) {
        break;
      }
      request = retry.get();
      response = http.send(request);
    }
    if (isSameOrigin && (response.status() == 401 || response.status() == 403)) {
      authorization.checkRefusal(request, response);
    }
    return new LastExchange(request, response);
  }

  private static Optional<OutboundRequest> nextRequest(PreparedHttpCall call, LastExchange exchange)
      throws CallException {
    var request = exchange.request();
    var response = exchange.response();
    var location = response.headers().firstValue("location");
    boolean redirected =
        switch (response.status()) {
          case 301, 302, 303, 307, 308 -> true;
          default -> false;
        };
    if (!redirected || location.isEmpty()) {
      return Optional.empty();
    }
    var target = resolve(request.uri(), location.get());
    boolean crossOrigin = !sameOrigin(request.uri(), target);
    var headers = crossOrigin ? withoutCredentials(call, request) : request.headers();
    if (turnsIntoGet(request, response)) {
      return Optional.of(OutboundRequest.get(target, headers));
    }
    if (crossOrigin && call.secretBody()) {
      String detail =
          "The request was redirected to another origin, "
              + target.getHost()
              + ", that must not have the secret in its body.";
      throw CallException.failed("communication", response.status(), detail);
    }
    return Optional.of(
        new OutboundRequest(
            request.method(), target, headers, request.body(), request.classifier()));
  }

  private static Optional<OutboundRequest> nextRpcRequest(LastExchange exchange, boolean mayFollow)
      throws CallException {
    var request = exchange.request();
    int status = exchange.response().status();
    var location = RpcRedirects.location(request.uri(), status, exchange.response().headers());
    if (location.isEmpty()) {
      return Optional.empty();
    }
    var target = RpcRedirects.target(request.method(), request.uri(), status, location.get());
    if (target.isPresent() && mayFollow) {
      var classifier = request.classifier();
      return Optional.of(
          new OutboundRequest(
              request.method(), target.get(), request.headers(), request.body(), classifier));
    }
    String redirect = RpcRedirects.describe(location.get());
    String detail =
        "%s %s answered %d: %s"
            .formatted(request.method(), request.uri().getPath(), status, redirect);
    var error = CallException.error("communication", status, detail);
    CallEnding ending =
        HttpStatusClassifier.classify(request.method(), status, "", error, NullNode.getInstance());
    throw new CallException(request.classifier().classify(ending));
  }

  private static URI resolve(URI from, String location) throws CallException {
    try {
      var target = from.resolve(location);
      boolean downgraded = "https".equals(from.getScheme()) && !"https".equals(target.getScheme());
      if (downgraded || SecretOrigins.parseUrl(target.toString()).isEmpty()) {
        throw CallException.failed(
            "communication", 502, "The request was redirected to an unsafe address: " + target);
      }
      return target;
    } catch (IllegalArgumentException _) {
      throw CallException.failed(
          "communication", 502, "The request was redirected to a broken address.");
    }
  }

  /** Returns whether the scheme, host and port are equal. */
  public static boolean sameOrigin(URI one, URI other) {
    return SecretOrigins.of(one).equals(SecretOrigins.of(other));
  }

  private static Map<String, List<String>> withoutCredentials(
      PreparedHttpCall call, OutboundRequest request) {
    var headers = new TreeMap<String, List<String>>(String.CASE_INSENSITIVE_ORDER);
    headers.putAll(request.headers());
    headers.remove("authorization");
    headers.remove("cookie");
    call.secretHeaders().forEach(headers::remove);
    return headers;
  }
}
