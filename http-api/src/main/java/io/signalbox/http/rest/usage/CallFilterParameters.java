package io.signalbox.http.rest.usage;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.UsageQuery;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads the filters that usage, calls and threads have in common. A parameter that would have no
 * effect is refused.
 */
record CallFilterParameters(ApiCall call) {
  private static final Instant EARLIEST = Instant.parse("0001-01-01T00:00:00Z");
  private static final Instant LATEST = Instant.parse("9999-12-31T00:00:00Z");

  CallLog.CallFilter forCalls() {
    String cache = CallLog.CallFilter.CACHE;
    Map<String, String> values = values("run", "status", "id", "failed", "count", "orderBy", cache);
    QueryParameters.choice(call, cache, List.of("missed")).ifPresent(it -> values.put(cache, it));
    return filter(values);
  }

  CallLog.CallFilter forThreads() {
    String name = CallLog.CallFilter.THREAD_NAME;
    Map<String, String> values = values("run", "status", "id", "failed", name);
    call.query(name).ifPresent(it -> values.put(name, it));
    return filter(values);
  }

  private CallLog.CallFilter filter(Map<String, String> values) {
    return new CallLog.CallFilter(
        values,
        call.query("run"),
        call.query("status").map(_ -> (int) QueryParameters.number(call, "status", 200, 100, 599)),
        from(),
        to(),
        call.query("id"),
        QueryParameters.flag(call, "failed"));
  }

  /**
   * Returns the values by dimension. The route has the given parameters besides the common ones.
   */
  Map<String, String> values(String... others) {
    List<String> dimensions = new ArrayList<>(UsageQuery.FILTERS);
    var parameters = call.request().getUri().query().toMap().keySet();
    parameters.stream().filter(UsageQuery::isTag).forEach(dimensions::add);
    List<String> known = new ArrayList<>(dimensions);
    known.addAll(List.of("caller", "from", "to", "month", "limit", "cursor"));
    known.addAll(List.of(others));
    QueryParameters.requireOnly(call, known.toArray(String[]::new));
    Map<String, String> values = new HashMap<>();
    dimensions.forEach(name -> call.query(name).ifPresent(it -> values.put(name, it)));
    values.computeIfPresent("person", (_, it) -> Owner.person(it));
    Optional<String> caller = call.query("caller");
    if (caller.filter(it -> !values.computeIfAbsent("key", _ -> it).equals(it)).isPresent()) {
      throw ProblemException.invalid(
          "The query parameters caller and key are the same filter. Send only one of them.");
    }
    return values;
  }

  /** Returns the start of the period. */
  Optional<Instant> from() {
    return month().map(it -> start(it.atDay(1))).or(() -> time("from", 0));
  }

  /** Returns the end of the period, which is not part of it. A date is part of it. */
  Optional<Instant> to() {
    return month().map(it -> start(it.plusMonths(1).atDay(1))).or(() -> time("to", 1));
  }

  private Optional<YearMonth> month() {
    Optional<YearMonth> month = parse("month", "a month such as 2026-01", YearMonth::parse);
    if (month.isPresent() && call.query("from").or(() -> call.query("to")).isPresent()) {
      throw ProblemException.invalid("Send either the query parameter month, or from and to.");
    }
    return month;
  }

  /** Reads a time or a date, and limits it to the range that the database can compare. */
  private Optional<Instant> time(String name, int daysAfterDate) {
    return parse(
            name,
            "a date such as 2026-01-31 or a time such as 2026-01-31T12:00:00Z",
            it ->
                it.contains("T")
                    ? Instant.parse(it)
                    : start(LocalDate.parse(it).plusDays(daysAfterDate)))
        .map(it -> it.isBefore(EARLIEST) ? EARLIEST : it.isAfter(LATEST) ? LATEST : it);
  }

  private <T> Optional<T> parse(String name, String form, Function<String, T> parser) {
    return call.query(name)
        .map(
            text -> {
              try {
                if (text.contains("T") || text.matches("\\d{4}-.*")) {
                  return parser.apply(text);
                }
              } catch (DateTimeException _) {
                // This is reported below, like a year that does not have four digits.
              }
              throw ProblemException.invalid(
                  "The query parameter %s must be %s, not \"%s\".".formatted(name, form, text));
            });
  }

  private static Instant start(LocalDate day) {
    return day.atStartOfDay(ZoneOffset.UTC).toInstant();
  }
}
