package io.signalbox.http.browser;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.CacheBuilder;
import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.ChatTarget;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.access.BrowserGrant;
import io.signalbox.protocol.access.BrowserTokens;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.reference.ResourceId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Confines a browser token to the chat of its end user, its agent or crew and that one's origins.
 * Every request with a token passes through here, so a route is closed to tokens unless it is
 * {@linkplain HttpEndpoint#forBrowsers for browsers}.
 */
public final class BrowserTokenGuard {
  private static final String SCHEME = "Bearer ";
  private static final Duration RATE_WINDOW = Duration.ofMinutes(1);
  private static final int MAX_COUNTED_END_USERS = 100_000;

  /** The codes whose details describe the request, and nothing behind the gateway. */
  private static final Set<ErrorCode> EXPLAINED =
      Set.of(
          ErrorCode.BROWSER_TOKEN_REFUSED,
          ErrorCode.ORIGIN_NOT_ALLOWED,
          ErrorCode.UNAUTHENTICATED,
          ErrorCode.MALFORMED_REQUEST,
          ErrorCode.INVALID_REQUEST,
          ErrorCode.REQUEST_TOO_LARGE,
          ErrorCode.UNSUPPORTED_MEDIA_TYPE);

  private final int requestsPerMinute;
  private final LongLivedConnectionLimiter openRequests;
  private final Map<String, AtomicInteger> recentRequests =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_COUNTED_END_USERS)
          .expireAfterWrite(RATE_WINDOW)
          .<String, AtomicInteger>build()
          .asMap();

  public BrowserTokenGuard(BrowserLimits limits) {
    requestsPerMinute = limits.requestsPerMinute();
    openRequests = new LongLivedConnectionLimiter(limits.maxOpenRequests());
  }

  /** Returns whether the request's header Authorization has the form of a browser token. */
  static boolean hasToken(HttpRequest request) {
    return request
        .getHeader("Authorization")
        .map(HttpHeader::value)
        .filter(it -> it.regionMatches(true, 0, SCHEME, 0, SCHEME.length()))
        .filter(it -> BrowserTokens.isToken(it.substring(SCHEME.length()).strip()))
        .isPresent();
  }

  static BrowserGrant.Target targetOf(ApiCall call) {
    String kind = HttpEndpoint.permissionKind(call.endpoint().segments().get(1));
    return new BrowserGrant.Target(kind, call.path().getOrDefault("name", ""));
  }

  /** Refuses a request that goes beyond the caller's browser token, if it has one. */
  public static void authorize(ApiCall call) {
    if (call.browser().isEmpty()) {
      return;
    }
    HttpRequest request = call.request();
    BrowserGrant grant = call.browser().get();
    BrowserGrant.Target target = grant.target();
    if (!call.endpoint().acceptsBrowserTokens() || !targetOf(call).equals(target)) {
      throw refusal(
          "This browser token is valid only for a chat with the %s %s."
              .formatted(target.kind(), target.name()));
    }
    if (!hasToken(request)) {
      throw refusal("Send a browser token in the header \"Authorization: Bearer ...\".");
    }
    if (!CorsPolicy.originOf(request).stream().allMatch(grant.access().origins()::contains)) {
      throw CorsPolicy.originRefusal(target);
    }
    if (request.getHeader("Signalbox-Team").isPresent()
        || request.getUri().query().get("owner").isPresent()) {
      throw refusal("A request with a browser token cannot name a team or an owner.");
    }
    if (!new ChatTarget(target.kind().equals(ResourceId.CREW), target.name())
        .mayMessage(call.caller().rights())) {
      throw refusal("This browser token is no longer permitted to chat.");
    }
  }

  /** Returns the problem for a request that a browser token may not make. */
  public static ProblemException refusal(String detail) {
    return ProblemException.of(403, "not-allowed", detail)
        .withCode(ErrorCode.BROWSER_TOKEN_REFUSED);
  }

  /**
   * Serves a request within the limits of its end user, however many tokens that user has. Urgent
   * requests are counted separately, so that a user who has reached a limit can still stop a turn.
   */
  public CompletionStage<ApiResponse> limit(
      Optional<Principal> caller, boolean isUrgent, Supplier<CompletionStage<ApiResponse>> work) {
    if (caller.isEmpty() || caller.get().membership().browser().isEmpty()) {
      return work.get();
    }
    String owner = OwnedNames.key(caller.get().owner());
    String endUser = (isUrgent ? "urgent|" : "|") + caller.get().tenant() + "|" + owner;
    if (recentRequests.computeIfAbsent(endUser, _ -> new AtomicInteger()).incrementAndGet()
        > requestsPerMinute) {
      throw ProblemException.of(429, "limited", "This end user has sent too many requests.")
          .retryAfter(RATE_WINDOW);
    }
    return openRequests.withStream(endUser, work);
  }

  /** Removes rules, runs and the texts of internal failures from an error for a token's holder. */
  public static ApiResponse conceal(HttpRequest request, ApiResponse response) {
    if (!(response instanceof ApiResponse.JsonResponse json)
        || json.status() < 400
        || !hasToken(request)
        || json.objectBody().isEmpty()) {
      return response;
    }
    ObjectNode problem = json.objectBody().get().deepCopy();
    ErrorCode code =
        ErrorCode.parse(problem.path("code").asText()).orElse(ErrorCode.forStatus(json.status()));
    // EndUserView has already worded a problem of this type for the end user.
    boolean isWorded = problem.path("type").asText().endsWith("message-failed");
    if (!(isWorded || EXPLAINED.contains(code)) || problem.has("run")) {
      problem.put("detail", code.meaning()).remove("errors");
    }
    problem.retain(List.of("type", "title", "status", "detail", "instance", "code", "errors"));
    return new ApiResponse.JsonResponse(json.status(), problem).withHeaders(json.headers());
  }
}
