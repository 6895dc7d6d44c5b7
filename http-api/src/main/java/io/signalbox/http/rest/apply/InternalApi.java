package io.signalbox.http.rest.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ContentReadings;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.Paging;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.runs.NamespaceScopeGuard;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.Query;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.util.ByteString;

/**
 * Calls the handlers of other routes with the permissions of the current caller. Methods block, and
 * throw the {@link ProblemException} that the route would answer with.
 */
record InternalApi(ApiCall call, List<HttpEndpoint> endpoints, NamespaceScopeGuard scopeGuard) {
  private static final int PAGE_SIZE = 100;

  InternalApi {
    endpoints = List.copyOf(endpoints);
  }

  /** A method, a path whose segments are not encoded, and a query. */
  record Target(String method, List<String> segments, Map<String, String> query) {
    Target {
      segments = List.copyOf(segments);
      query = Map.copyOf(query);
    }

    static Target of(String method, String path, String... names) {
      var segments = Stream.concat(Stream.of(path.substring(1).split("/")), Stream.of(names));
      return new Target(method, segments.toList(), Map.of());
    }

    Uri uri() {
      Uri uri = Uri.EMPTY;
      for (String segment : segments) {
        uri = uri.addPathSegment(segment);
      }
      return uri;
    }

    ObjectNode toJson() {
      String fullPath = uri().getPathString() + (query.isEmpty() ? "" : "?" + Query.create(query));
      return Json.object().put("method", method).put("path", fullPath);
    }
  }

  boolean serves(Target target) {
    return endpoints.stream().anyMatch(it -> match(it, target).isPresent());
  }

  /** Returns whether the caller has the permission of the target's route. */
  boolean admits(Target target) {
    return endpoints.stream()
        .anyMatch(
            it -> match(it, target).filter(path -> it.admits(call.caller(), path)).isPresent());
  }

  /** Returns the body of a GET response, or nothing if the route answers 404. */
  Optional<JsonNode> find(Target target, Map<String, String> query) {
    try {
      return send(target, query, Optional.empty()).body();
    } catch (ProblemException problem) {
      if (problem.status() == 404) {
        return Optional.empty();
      }
      throw problem;
    }
  }

  /** Returns one page of a list. An unreadable row is an error, because it would look deleted. */
  JsonNode page(Target target, Optional<String> cursor) {
    if (!serves(target)) {
      throw new IllegalStateException("No route lists " + target.uri() + ".");
    }
    Map<String, String> query = new HashMap<>(Map.of("limit", Integer.toString(PAGE_SIZE)));
    cursor.ifPresent(it -> query.put("cursor", it));
    JsonNode page = find(target, query).orElseGet(Json::object);
    if (!page.path("unreadable").isEmpty()) {
      throw ProblemException.conflict(
          "Stored items of %s cannot be read: %s. Replace or delete them."
              .formatted(target.uri(), page.path("unreadable").findValuesAsText("id")));
    }
    return page;
  }

  /** Returns the items of all pages of a list. */
  List<JsonNode> items(Target target) {
    return Paging.pages(it -> page(target, it), InternalApi::nextCursor)
        .flatMap(it -> it.path("items").valueStream())
        .toList();
  }

  static Optional<String> nextCursor(JsonNode page) {
    return Optional.ofNullable(page.path("nextCursor").textValue());
  }

  ApiResponse.JsonResponse send(Target target, Map<String, String> query, Optional<JsonNode> body) {
    ApiCall inner = authorize(target, query, body);
    try {
      return (ApiResponse.JsonResponse) Blocking.await(inner.endpoint().handler().handle(inner));
    } catch (RuntimeException failure) {
      throw ProblemMapper.toProblem(failure);
    }
  }

  /** Checks that the caller may send the request, and does not send it. */
  void authorize(Target target) {
    authorize(target, Map.of(), Optional.empty());
  }

  private ApiCall authorize(Target target, Map<String, String> query, Optional<JsonNode> body) {
    var route = endpoints.stream().filter(it -> match(it, target).isPresent()).findFirst();
    HttpEndpoint endpoint =
        route.orElseThrow(
            () -> ProblemException.notFound("There is no route " + target.uri() + "."));
    Map<String, String> path = match(endpoint, target).orElseThrow();
    String permission = endpoint.permission(path);
    if (!endpoint.admits(call.caller(), path)) {
      throw ProblemException.notPermitted(permission);
    }
    ByteString bytes = ByteString.fromString(body.map(JsonNode::toString).orElse(""));
    HttpRequest request =
        HttpRequest.create()
            .withUri(target.uri().query(Query.create(query)))
            .withEntity(ContentTypes.APPLICATION_JSON, bytes)
            .addAttribute(ContentReadings.KEY, call.readings());
    ApiCall inner = new ApiCall(request, endpoint, path, call.principal(), bytes, Optional.empty());
    Blocking.await(scopeGuard.check(inner).thenApply(_ -> true));
    return inner;
  }

  private static Optional<Map<String, String>> match(HttpEndpoint endpoint, Target target) {
    if (!endpoint.method().equals(target.method())) {
      return Optional.empty();
    }
    List<String> pattern = endpoint.segments();
    if (pattern.size() != target.segments().size()) {
      return Optional.empty();
    }
    Map<String, String> parameters = new HashMap<>();
    for (int i = 0; i < pattern.size(); i++) {
      String expected = pattern.get(i);
      String actual = target.segments().get(i);
      if (expected.startsWith("{")) {
        parameters.put(expected.substring(1, expected.length() - 1), actual);
      } else if (!expected.equals(actual)) {
        return Optional.empty();
      }
    }
    return Optional.of(parameters);
  }
}
