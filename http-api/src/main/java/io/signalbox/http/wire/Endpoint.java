package io.signalbox.http.wire;

import io.signalbox.protocol.Patiently;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One API endpoint: a method, a path pattern such as {@code /v1/runs/{id}}, its access rule and its
 * handler. The router is built from these endpoints, and a test compares them with the OpenAPI
 * document.
 *
 * @param isUrgent whether requests bypass admission control under overload
 */
public record Endpoint(
    String method,
    String pattern,
    Access access,
    Handler handler,
    Optional<String> named,
    boolean isUrgent) {
  private static final String ROOT = "/v1/";

  /** The callers that may use an endpoint. */
  public enum Access {
    /** Any caller, without authentication. Webhooks verify their own signatures. */
    OPEN,
    /** Any authenticated caller. The response contains only the data that the caller may see. */
    EVERYBODY,
    /** An authenticated caller with the endpoint's permission. */
    KEY,
    /** A caller with the role {@code admin}. */
    ADMIN
  }

  /** Handles one request, or fails with a {@link Problem}. */
  @FunctionalInterface
  public interface Handler {
    CompletionStage<? extends Answer> handle(Call call);
  }

  /** Creates a handler that may block and therefore runs on a virtual thread. */
  public static Handler waiting(Function<Call, Answer> answer) {
    return call -> Patiently.run(() -> answer.apply(call));
  }

  public static Endpoint get(String pattern, Handler handler) {
    return new Endpoint("GET", pattern, Access.KEY, handler, Optional.empty(), false);
  }

  public static Endpoint post(String pattern, Handler handler) {
    return new Endpoint("POST", pattern, Access.KEY, handler, Optional.empty(), false);
  }

  public static Endpoint put(String pattern, Handler handler) {
    return new Endpoint("PUT", pattern, Access.KEY, handler, Optional.empty(), false);
  }

  public static Endpoint delete(String pattern, Handler handler) {
    return new Endpoint("DELETE", pattern, Access.KEY, handler, Optional.empty(), false);
  }

  public Endpoint open() {
    return new Endpoint(method, pattern, Access.OPEN, handler, named, isUrgent);
  }

  /**
   * Requires no permission. The handler must return only the data that the caller's permissions
   * allow.
   */
  public Endpoint forEverybody() {
    return new Endpoint(method, pattern, Access.EVERYBODY, handler, named, isUrgent);
  }

  public Endpoint admin() {
    return new Endpoint(method, pattern, Access.ADMIN, handler, named, isUrgent);
  }

  /**
   * Marks a control action, such as a cancellation, that must not queue behind the work it is meant
   * to stop.
   */
  public Endpoint urgent() {
    return new Endpoint(method, pattern, access, handler, named, true);
  }

  /**
   * Sets the required permission where it cannot be derived from the path.
   *
   * @param permission the permission, in which {@code {name}} stands for the path parameter of that
   *     name
   */
  public Endpoint needs(String permission) {
    return new Endpoint(method, pattern, access, handler, Optional.of(permission), isUrgent);
  }

  /**
   * Returns the permission that a caller needs. It consists of a resource and an action, such as
   * {@code run:read}, {@code tool:write} or {@code run:cancel}, and is derived from the route by
   * default, so every new route has one. Administrative permissions start with {@code admin:}.
   */
  public String permission(Map<String, String> path) {
    String text = named.orElseGet(this::derived);
    for (Map.Entry<String, String> parameter : path.entrySet()) {
      text = text.replace("{" + parameter.getKey() + "}", parameter.getValue());
    }
    return access == Access.ADMIN ? "admin:" + text : text;
  }

  private String derived() {
    List<String> words =
        Stream.of(
                (pattern.startsWith(ROOT) ? pattern.substring(ROOT.length()) : pattern).split("/"))
            .filter(word -> !word.isEmpty() && !word.startsWith("{"))
            .toList();
    if (words.isEmpty()) {
      return "site:read";
    }
    String thing = words.getFirst().replaceAll("ies$", "y").replaceAll("s$", "");
    String act =
        method.equals("GET")
            ? "read"
            : method.equals("POST") && words.size() > 1 ? words.getLast() : "write";
    return thing + ":" + act;
  }

  /**
   * Returns whether this endpoint is below {@code /v1/}, as opposed to those that describe the
   * gateway.
   */
  public boolean isOfTheApi() {
    return pattern.startsWith(ROOT);
  }

  /** Returns the segments of the path pattern. */
  public List<String> segments() {
    return List.of(pattern.substring(1).split("/", -1));
  }
}
