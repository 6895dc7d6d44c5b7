package io.signalbox.http.rest.usage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.UsageQuery;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** The route for usage totals, as JSON or CSV. */
public record UsageRoutes(CallLog log, InstantSource clock) {
  private static final int MAX_ROWS = 10_000;
  private static final int DEFAULT_DAYS = 30;

  /** A monthly report has the current month and this many before it. */
  private static final int DEFAULT_MONTHS = 12;

  public List<HttpEndpoint> endpoints() {
    var report = HttpEndpoint.get("/v1/usage", this::usage);
    return List.of(report.ownOr("usage:read", OwnerRule.HANDLER).inAnyNamespace());
  }

  private ApiResponse usage(ApiCall call) {
    CallFilterParameters filters = new CallFilterParameters(call);
    Map<String, String> values = filters.values("by", "format");
    // A time that ends a period is not part of it.
    LocalDate lastDay = day(filters.to().map(it -> it.minusNanos(1)).orElseGet(clock::instant));
    var dimensions = call.query("by").orElse("key,model,day").split(",", -1);
    List<String> by = Stream.of(dimensions).map(String::strip).toList();
    LocalDate defaultFirstDay =
        by.contains("hour")
            ? lastDay.minusDays(1)
            : by.contains("month")
                ? lastDay.withDayOfMonth(1).minusMonths(DEFAULT_MONTHS)
                : lastDay.minusDays(DEFAULT_DAYS - 1);
    LocalDate firstDay = filters.from().map(UsageRoutes::day).orElse(defaultFirstDay);
    UsageQuery query = new UsageQuery(by, values, firstDay, lastDay);
    var asksForCsv =
        QueryParameters.choice(call, "format", List.of("json", "csv")).map("csv"::equals);
    boolean csv = asksForCsv.orElseGet(() -> call.prefersToJson("text/csv"));
    int limit = (int) QueryParameters.number(call, "limit", MAX_ROWS, 1, MAX_ROWS);
    CallLog.Visibility reader = visibility(call);
    CallLog.Page page =
        log.usage(reader, query, new CallLog.PageRequest(limit, QueryParameters.cursor(call)));
    UsageCoverage coverage = new UsageCoverage(reader, query);
    if (page.items().isEmpty()) {
      coverage.requireMaySeeSomething(call.caller().membership().teams());
    }
    if (csv) {
      return toCsv(call, coverage, page);
    }
    ObjectNode body =
        Json.object()
            .put("from", query.firstDay().toString())
            .put("to", lastDay.toString())
            .put("covers", coverage.covers());
    coverage.notice(day(clock.instant())).ifPresent(it -> body.put("notice", it));
    body.putArray("items").addAll(page.items());
    page.nextCursor().ifPresent(it -> body.put("nextCursor", it));
    return ApiResponse.ok(body);
  }

  private static CallLog.Visibility visibility(ApiCall call) {
    CallLog.Visibility calls = ThreadRoutes.visibility(call);
    return new CallLog.Visibility(
        calls.tenant(), calls.namespaces(), calls.owners().withSpendingOf(call.caller()));
  }

  /** A file cannot show that rows are missing, so it is paged only for a caller that asks. */
  private static ApiResponse toCsv(ApiCall call, UsageCoverage coverage, CallLog.Page page) {
    if (page.nextCursor().isPresent() && call.query("limit").isEmpty()) {
      throw ProblemException.invalid(
          ("The report has more than %d rows. Shorten the period, or set limit and pass the header"
                  + " Signalbox-Next-Cursor as cursor.")
              .formatted(MAX_ROWS));
    }
    var csv = UsageCsv.write(coverage.query(), coverage.covers(), page.items());
    var response = HttpResponse.create().withEntity(ContentTypes.TEXT_CSV_UTF8, csv);
    return new ApiResponse.RawResponse(
        response.addHeaders(
            page.nextCursor().stream()
                .<HttpHeader>map(it -> RawHeader.create("Signalbox-Next-Cursor", it))
                .toList()));
  }

  private static LocalDate day(Instant time) {
    return LocalDate.ofInstant(time, ZoneOffset.UTC);
  }

  /**
   * Says what a usage report leaves out, so that it never covers less than it appears to. All
   * methods are pure.
   */
  private record UsageCoverage(CallLog.Visibility reader, UsageQuery query) {
    private static final String REMEDY =
        "The role %s or the permission admin:usage:read shows the spending of all teams."
            .formatted(Role.FINANCE);

    /** Returns whose calls the report covers, as a phrase. */
    String covers() {
      Visibility owners = reader.owners();
      String teams = String.join(", ", new TreeSet<>(owners.led()));
      String ofTeams = owners.led().isEmpty() ? "" : " and of the teams " + teams;
      String calls =
          owners.seesAllSpending()
              ? "all calls"
              : "the calls of " + owners.caller().principal() + ofTeams;
      return calls
          + owners.caller().endUser().map(it -> " for the end user " + it).orElse("")
          + (reader.namespaces().isPresent() ? " in the permitted namespaces" : "");
    }

    /** Returns a sentence for each reason why the totals may be lower than a reader expects. */
    Optional<String> notice(LocalDate today) {
      List<String> sentences = new ArrayList<>();
      if (!reader.owners().seesAllSpending() || reader.namespaces().isPresent()) {
        sentences.add("This report covers only %s. %s".formatted(covers(), REMEDY));
      }
      LocalDate last = query.lastDay();
      boolean cutsMonth =
          query.firstDay().getDayOfMonth() > 1
              || (last.isBefore(today) && last.getDayOfMonth() < last.lengthOfMonth());
      if (cutsMonth && query.by().contains("month")) {
        sentences.add(
            "The period from %s to %s includes only a part of its first or last month."
                .formatted(query.firstDay(), last));
      }
      if (usesTags() && !reader.owners().overseesAll()) {
        sentences.add("Calls whose content you may not read count as having no tags.");
      }
      if (query.by().contains("hour")) {
        sentences.add("Calls that were deleted or have expired do not count in a report by hour.");
      } else if (query.values().containsKey("thread")) {
        sentences.add(
            "Calls that were deleted or have expired may no longer count in their thread.");
      }
      return Optional.of(String.join(" ", sentences)).filter(it -> !it.isEmpty());
    }

    private boolean usesTags() {
      return Stream.concat(query.by().stream(), query.values().keySet().stream())
          .anyMatch(UsageQuery::isTag);
    }

    /**
     * Refuses a report without rows if it asks about others, because it would claim that they spent
     * nothing.
     *
     * @param teams the teams to which the reader belongs
     */
    void requireMaySeeSomething(Set<String> teams) {
      Visibility owners = reader.owners();
      Map<String, String> filters = query.values();
      boolean namesOtherTeam = filters.containsKey("team") && !teams.contains(filters.get("team"));
      var callers = Stream.of("key", "person").map(filters::get);
      boolean namesOtherCaller =
          callers.anyMatch(it -> it != null && !it.equals(owners.caller().principal()));
      if (!owners.seesAllSpending()
          && (namesOtherTeam
              || (namesOtherCaller && owners.led().isEmpty())
              || (query.by().contains("team") && teams.isEmpty()))) {
        String detail =
            "You may see only %s, and this report has none of them. %s".formatted(covers(), REMEDY);
        throw ProblemException.notPermitted("admin:usage:read", detail);
      }
    }
  }
}
