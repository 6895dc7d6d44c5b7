package io.signalbox.http.rest.usage;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.UsageQuery;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** The route for usage totals, as JSON or CSV. */
public record UsageRoutes(CallLog log, InstantSource clock) {
  private static final int MAX_ROWS = 10_000;
  private static final int DEFAULT_DAYS = 30;

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/usage", HttpEndpoint.blocking(this::usage)).ownWithoutPermission());
  }

  private ApiResponse usage(ApiCall call) {
    CallFilterParameters filters = new CallFilterParameters(call);
    Map<String, String> values = filters.values("by", "format");
    // A time that ends a period is not part of it.
    LocalDate lastDay = day(filters.to().map(it -> it.minusNanos(1)).orElseGet(clock::instant));
    UsageQuery query =
        new UsageQuery(
            Stream.of(call.query("by").orElse("key,model,day").split(",", -1))
                .map(String::strip)
                .toList(),
            values,
            filters.from().map(UsageRoutes::day).orElse(lastDay.minusDays(DEFAULT_DAYS - 1)),
            lastDay);
    boolean csv =
        QueryParameters.choice(call, "format", List.of("json", "csv"))
            .map("csv"::equals)
            .orElseGet(() -> call.header("Accept").orElse("").contains("text/csv"));
    int limit = (int) QueryParameters.number(call, "limit", MAX_ROWS, 1, MAX_ROWS);
    CallLog.Page page =
        log.usage(
            ThreadRoutes.visibility(call),
            query,
            new CallLog.PageRequest(limit, QueryParameters.cursor(call)));
    return csv
        ? toCsv(call, query, page)
        : QueryParameters.pageResponse(page.items(), page.nextCursor());
  }

  /** A file cannot show that rows are missing, so it is paged only for a caller that asks. */
  private static ApiResponse toCsv(ApiCall call, UsageQuery query, CallLog.Page page) {
    if (page.nextCursor().isPresent() && call.query("limit").isEmpty()) {
      throw ProblemException.invalid(
          ("The report has more than %d rows. Shorten the period, or set limit and pass the header"
                  + " Signalbox-Next-Cursor as cursor.")
              .formatted(MAX_ROWS));
    }
    return new ApiResponse.RawResponse(
        HttpResponse.create()
            .withEntity(ContentTypes.TEXT_CSV_UTF8, UsageCsv.write(query.by(), page.items()))
            .addHeaders(
                page.nextCursor().stream()
                    .<HttpHeader>map(it -> RawHeader.create("Signalbox-Next-Cursor", it))
                    .toList()));
  }

  private static LocalDate day(Instant time) {
    return LocalDate.ofInstant(time, ZoneOffset.UTC);
  }
}
