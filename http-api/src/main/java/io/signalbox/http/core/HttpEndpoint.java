package io.signalbox.http.core;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.signalbox.http.core.ApiResponse.JsonResponse;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.trace.Traces;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * One route, with all that the gateway must know about it. A route begins as a {@link Draft}, so it
 * cannot be served without its permission, its rule for owners and its urgency.
 *
 * @param pattern the path, such as {@code /v1/runs/{id}}
 * @param permission such as {@code run:read}, in which {@code {name}} stands for that parameter of
 *     the path; it is empty if the route needs none
 * @param isInAnyNamespace whether the permission in one namespace suffices
 * @param storedKind the kind whose store checks the request's {@link Precondition}, or empty
 */
public record HttpEndpoint(
    String method,
    String pattern,
    Handler handler,
    Access access,
    String permission,
    OwnerRule owners,
    Urgency urgency,
    boolean isInAnyNamespace,
    boolean acceptsBrowserTokens,
    String storedKind) {
  public HttpEndpoint {
    if (!owners.fits(pattern)) {
      throw new IllegalArgumentException(
          "The route %s %s cannot have the rule %s. Choose the OwnerRule for what its path names."
              .formatted(method, pattern, owners));
    }
  }

  /** The callers that may use an endpoint. */
  public enum Access {
    /** Any caller, without authentication. Webhooks verify their own signatures. */
    OPEN,
    /** Any authenticated caller. The response contains only the data that the caller may see. */
    EVERYBODY,
    /** An authenticated caller with the endpoint's permission. */
    KEY,
    /** Any authenticated caller. One without the endpoint's permission sees only its own data. */
    OWN
  }

  /** Handles one request, or fails with a {@link ProblemException}. */
  @FunctionalInterface
  public interface Handler {
    CompletionStage<? extends ApiResponse> handle(ApiCall call);

    /** Returns a handler that also changes each JSON response that has a body. */
    default Handler thenJson(
        BiFunction<ApiCall, JsonResponse, CompletionStage<JsonResponse>> change) {
      return call ->
          handle(call)
              .<ApiResponse>thenCompose(
                  response ->
                      response instanceof JsonResponse json && json.body().isPresent()
                          ? change.apply(call, json).thenApply(it -> it)
                          : completedStage(response));
    }
  }

  /** A handler with a variant that runs its checks and stores nothing. */
  private record HandlerWithTrial(Handler real, Handler trial) implements Handler {
    @Override
    public CompletionStage<? extends ApiResponse> handle(ApiCall call) {
      return real.handle(call);
    }
  }

  /** Creates a handler that may block and therefore runs on a virtual thread. */
  public static Handler blocking(Function<ApiCall, ApiResponse> function) {
    return call ->
        Blocking.runOnVirtualThread(
            () -> {
              try (var _ = Traces.enter(call.request().getAttribute(ApiCall.SPAN))) {
                return call.withinChange(() -> function.apply(call));
              }
            });
  }

  /**
   * Begins a route that only reads, and so is never urgent. Like that of the other methods, its
   * handler runs on a virtual thread and may block.
   */
  public static Draft get(String pattern, Function<ApiCall, ApiResponse> handler) {
    return getAsync(pattern, blocking(handler));
  }

  public static Draft post(
      String pattern, Urgency urgency, Function<ApiCall, ApiResponse> handler) {
    return new Draft("POST", pattern, urgency, blocking(handler));
  }

  public static Draft put(String pattern, Urgency urgency, Function<ApiCall, ApiResponse> handler) {
    return new Draft("PUT", pattern, urgency, blocking(handler));
  }

  public static Draft delete(
      String pattern, Urgency urgency, Function<ApiCall, ApiResponse> handler) {
    return new Draft("DELETE", pattern, urgency, blocking(handler));
  }

  /** Begins a route whose handler returns a stage, and must not block. */
  public static Draft getAsync(String pattern, Handler handler) {
    return new Draft("GET", pattern, Urgency.ORDINARY, handler);
  }

  public static Draft postAsync(String pattern, Urgency urgency, Handler handler) {
    return new Draft("POST", pattern, urgency, handler);
  }

  public static Draft deleteAsync(String pattern, Urgency urgency, Handler handler) {
    return new Draft("DELETE", pattern, urgency, handler);
  }

  /** A route that has yet to say who may use it. */
  public record Draft(String method, String pattern, Urgency urgency, Handler handler) {
    /** Requires the permission. Only administrators have those that begin with {@code admin:}. */
    public HttpEndpoint requires(String permission, OwnerRule owners) {
      return complete(Access.KEY, permission, owners);
    }

    /** Also admits a caller without the permission, whose visibility is then only its own data. */
    public HttpEndpoint ownOr(String permission, OwnerRule owners) {
      return complete(Access.OWN, permission, owners);
    }

    /** Requires no permission. The handler must return only what the caller's permissions allow. */
    public HttpEndpoint anyAuthenticated(OwnerRule owners) {
      return complete(Access.EVERYBODY, "", owners);
    }

    public HttpEndpoint unauthenticated() {
      return complete(Access.OPEN, "", OwnerRule.NONE);
    }

    private HttpEndpoint complete(Access access, String permission, OwnerRule owners) {
      return new HttpEndpoint(
          method, pattern, handler, access, permission, owners, urgency, false, false, "");
    }
  }

  /**
   * Accepts the permission in any one namespace, because all namespaces share the resource or the
   * handler checks the namespace. Otherwise it is needed in the namespace of the run, workflow or
   * crew in the path, or else in all namespaces.
   */
  public HttpEndpoint inAnyNamespace() {
    return new HttpEndpoint(
        method,
        pattern,
        handler,
        access,
        permission,
        owners,
        urgency,
        true,
        acceptsBrowserTokens,
        storedKind);
  }

  /**
   * Accepts a browser token for the agent or crew in the path parameter {@code name}. The handler
   * must give the token's holder only the end user's view; see {@link ApiCall#browser}.
   */
  public HttpEndpoint forBrowsers() {
    return new HttpEndpoint(
        method,
        pattern,
        handler,
        access,
        permission,
        owners,
        urgency,
        isInAnyNamespace,
        true,
        storedKind);
  }

  /** Returns the same endpoint with another handler. */
  public HttpEndpoint withHandler(Handler other) {
    return new HttpEndpoint(
        method,
        pattern,
        other,
        access,
        permission,
        owners,
        urgency,
        isInAnyNamespace,
        acceptsBrowserTokens,
        storedKind);
  }

  /**
   * Accepts {@code If-Match} and {@code If-None-Match}. The store of this kind must call {@link
   * Precondition#check}. Any other route of the API refuses a change that has these headers.
   */
  public HttpEndpoint conditional(String kind) {
    return new HttpEndpoint(
        method,
        pattern,
        handler,
        access,
        permission,
        owners,
        urgency,
        isInAnyNamespace,
        acceptsBrowserTokens,
        kind);
  }

  /** Adds the handler with which resource files are checked. It must store nothing. */
  public HttpEndpoint withTrial(Handler trial) {
    return withHandler(new HandlerWithTrial(handler, trial));
  }

  /** Returns the variant of this endpoint that changes nothing, if it has one. */
  public Optional<HttpEndpoint> forTrial() {
    if (handler instanceof HandlerWithTrial it) {
      return Optional.of(withHandler(it.trial()));
    }
    return switch (method) {
      case "GET" -> Optional.of(this);
      // A deletion has no body, so only its permission needs a check.
      case "DELETE" -> Optional.of(withHandler(blocking(_ -> ApiResponse.noContent())));
      default -> Optional.empty();
    };
  }

  /** Returns whether the principal may send requests to the endpoint in at least one namespace. */
  public boolean admits(Principal principal, Map<String, String> path) {
    String needed = permission(path);
    return switch (access) {
      case OPEN, EVERYBODY -> true;
      // A caller's own data is not administration, so the ordinary scope covers it too.
      case OWN ->
          principal.membership().browser().isPresent()
              || principal
                  .scopes()
                  .map(it -> it.allowsAnyOf(List.of(needed, needed.replaceFirst("^admin:", ""))))
                  .orElse(true);
      case KEY -> principal.rights().allowsInAnyNamespace(needed);
    };
  }

  /** Returns the permission that a request with these path parameters needs. */
  public String permission(Map<String, String> path) {
    String text = permission;
    for (Map.Entry<String, String> parameter : path.entrySet()) {
      text = text.replace("{" + parameter.getKey() + "}", parameter.getValue());
    }
    return text;
  }

  /** Returns whether a permission decides who may use the endpoint, or how much they see. */
  public boolean hasPermission() {
    return access != Access.OPEN && access != Access.EVERYBODY;
  }

  /** Returns the kind of the permissions for a collection, such as {@code policy} for policies. */
  public static String permissionKind(String collection) {
    return collection.replaceAll("ies$", "y").replaceAll("s$", "");
  }

  /**
   * Returns whether this endpoint is below {@code /v1/}, as opposed to those that describe the
   * gateway.
   */
  public boolean isOfTheApi() {
    return pattern.startsWith("/v1/");
  }

  /** Returns the segments of the path pattern. */
  public List<String> segments() {
    return List.of(pattern.substring(1).split("/", -1));
  }
}
