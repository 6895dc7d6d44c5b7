package io.signalbox.sandbox;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Routes requests by method and by path template, such as {@code /issue/{key}/comment}. Each route
 * names its operation.
 */
public final class SandboxRouter {
  private record Route(String method, List<String> template, String operation, Handler handler) {}

  /** Handles a request whose path matched. */
  @FunctionalInterface
  public interface Handler extends Function<Match, SandboxResponse> {}

  /** A request and the values of its path parameters. */
  public record Match(SandboxRequest request, Map<String, String> pathParameters) {
    public Match {
      pathParameters = Map.copyOf(pathParameters);
    }

    public String pathParameter(String name) {
      return pathParameters.getOrDefault(name, "");
    }
  }

  private final List<Route> routes = new ArrayList<>();

  public SandboxRouter on(String method, String template, String operation, Handler handler) {
    routes.add(new Route(method, segments(template), operation, handler));
    return this;
  }

  /** Returns the response of the first matching route. */
  public Optional<SandboxResponse> handle(SandboxRequest request) {
    return routes.stream()
        .flatMap(
            route ->
                matchPath(route, request)
                    .map(
                        pathParameters -> route.handler().apply(new Match(request, pathParameters)))
                    .stream())
        .findFirst();
  }

  public String operation(SandboxRequest request) {
    return routes.stream()
        .filter(route -> matchPath(route, request).isPresent())
        .map(Route::operation)
        .findFirst()
        .orElse("unknown");
  }

  private static Optional<Map<String, String>> matchPath(Route route, SandboxRequest request) {
    if (!route.method().equals(request.method())
        || route.template().size() != request.path().size()) {
      return Optional.empty();
    }
    Map<String, String> pathParameters = new HashMap<>();
    for (int i = 0; i < route.template().size(); i++) {
      String expected = route.template().get(i);
      String actual = request.path().get(i);
      if (expected.startsWith("{")) {
        pathParameters.put(expected.substring(1, expected.length() - 1), actual);
      } else if (!expected.equals(actual)) {
        return Optional.empty();
      }
    }
    return Optional.of(pathParameters);
  }

  private static List<String> segments(String template) {
    return List.of(template.substring(1).split("/", -1));
  }
}
