package io.signalbox.http.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.paging.ListRequest;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Parses typed query parameters and builds paginated list responses. */
public final class QueryParameters {
  private static final int DEFAULT_LIMIT = 50;
  private static final int MAX_LIMIT = 500;

  private QueryParameters() {}

  /** Refuses a parameter that the route would ignore, because it is unknown or repeated. */
  public static void requireOnly(ApiCall call, String... known) {
    for (var parameter : call.request().getUri().query().toMultiMap().entrySet()) {
      String name = parameter.getKey();
      if (!List.of(known).contains(name)) {
        throw ProblemException.invalid(
            "The query parameter '%s' is not known here. Use only %s."
                .formatted(name, String.join(", ", known)));
      }
      if (parameter.getValue().size() > 1) {
        throw ProblemException.invalid(
            "The query parameter " + name + " is repeated. Send it once.");
      }
    }
  }

  public static int limit(ApiCall call) {
    return (int) number(call, "limit", DEFAULT_LIMIT, 1, MAX_LIMIT);
  }

  public static Optional<String> cursor(ApiCall call) {
    return call.query("cursor");
  }

  public static long number(ApiCall call, String name, long defaultValue, long min, long max) {
    Optional<String> text = call.query(name);
    if (text.isEmpty()) {
      return defaultValue;
    }
    try {
      long value = Long.parseLong(text.get());
      if (value >= min && value <= max) {
        return value;
      }
    } catch (NumberFormatException _) {
      // This is reported below, like a number that is out of range.
    }
    throw ProblemException.invalid(
        "The query parameter " + name + " must be a whole number from " + min + " to " + max + ".");
  }

  public static Optional<Instant> time(ApiCall call, String name) {
    try {
      return call.query(name).map(Instant::parse);
    } catch (DateTimeException _) {
      String detail =
          "The query parameter " + name + " must be an RFC 3339 time such as 2026-01-31T12:00:00Z.";
      throw ProblemException.invalid(detail);
    }
  }

  /** Parses a duration and caps it at {@code max}. */
  public static Optional<Duration> duration(ApiCall call, String name, Duration max) {
    try {
      Optional<Duration> requested = call.query(name).map(Duration::parse);
      if (requested.filter(Duration::isNegative).isEmpty()) {
        return requested.map(it -> it.compareTo(max) > 0 ? max : it);
      }
    } catch (DateTimeException _) {
      // This is reported below, like a negative duration.
    }
    throw ProblemException.invalid(
        "The query parameter " + name + " must be an ISO 8601 duration such as PT30S.");
  }

  /** Returns one of the given options, or fails with an error that lists them. */
  public static Optional<String> choice(ApiCall call, String name, List<String> options) {
    Optional<String> value = call.query(name);
    if (value.isPresent() && !options.contains(value.get())) {
      throw ProblemException.invalid(
          "The query parameter " + name + " must be one of " + options + ".");
    }
    return value;
  }

  /**
   * Reads the page, {@code count} and {@code orderBy}, which is one of the fields or its negation.
   */
  public static ListRequest listRequest(ApiCall call, String... fields) {
    List<String> orders = Stream.of(fields).flatMap(it -> Stream.of(it, "-" + it)).toList();
    Optional<ListRequest.Order> order =
        choice(call, "orderBy", orders)
            .map(it -> new ListRequest.Order(it.replace("-", ""), it.startsWith("-")));
    return new ListRequest(limit(call), cursor(call), order, flag(call, "count"));
  }

  /** Returns whether the parameter is {@code true}. It may otherwise be false or absent. */
  public static boolean flag(ApiCall call, String name) {
    return choice(call, name, List.of("true", "false")).equals(Optional.of("true"));
  }

  public static ApiResponse.JsonResponse pageResponse(
      List<? extends JsonNode> items, Optional<String> nextCursor) {
    return ListResponses.page(items, nextCursor);
  }

  /** Returns a page whose items are the JSON forms of these records. */
  public static ApiResponse.JsonResponse pageOf(List<?> items, Optional<String> nextCursor) {
    return pageResponse(items.stream().map(Json::tree).toList(), nextCursor);
  }

  /** Renders a page from the items after the cursor, of which one more than the limit suffices. */
  public static <T> ApiResponse.JsonResponse page(
      List<T> found, int limit, Function<T, String> cursor, Function<T, JsonNode> render) {
    return pageResponse(
        found.stream().limit(limit).map(render).toList(),
        found.size() > limit ? Optional.of(cursor.apply(found.get(limit - 1))) : Optional.empty());
  }
}
