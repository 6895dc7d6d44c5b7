package io.signalbox.journey;

import static io.signalbox.journey.TeamSpendingJourney.ask;
import static io.signalbox.journey.TeamSpendingJourney.column;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The usage reports of {@link TeamSpendingJourney}, in which each call costs one dollar. */
record ReportScenarios(Client admin) {
  /** Makes calls on the first and the last day of fourteen months, by moving them back in time. */
  void thirteenMonths(Database database, Path folder) throws Exception {
    admin.put("/v1/teams/ledger", "{models: ['openai/*']}").expect(201);
    Client service = admin.keyFor("service:ledger", "");
    LocalDate today = LocalDate.now(ZoneOffset.UTC);
    YearMonth first = YearMonth.from(today).minusMonths(12);
    for (int back = 13; back > 0; back--) {
      YearMonth month = YearMonth.from(today).minusMonths(back);
      call(service, 1 + back % 3, database, month.atDay(1));
      call(service, 1, database, month.atEndOfMonth());
    }
    call(service, 1, database, today);
    Map<String, Long> calls = new TreeMap<>();
    for (JsonNode call : admin.get("/v1/model-calls?team=ledger&limit=100").json().path("items")) {
      String month = call.path("startedAt").asText().substring(0, 7);
      calls.merge(month, call.path("costMicros").asLong(), Long::sum);
    }
    assertThat(calls.remove(first.minusMonths(1).toString())).isPositive();
    assertThat(calls).hasSize(13);
    long dollars = calls.values().stream().mapToLong(it -> it).sum() / 1_000_000;
    assertThat(dollars).isEqualTo(37);

    Client finance = admin.keyFor("user:fay", "finance-viewer");
    JsonNode report = finance.get("/v1/usage?by=month,team&team=ledger").expect(200).json();
    Map<String, Long> reported = new TreeMap<>();
    report
        .path("items")
        .forEach(it -> reported.put(it.path("month").asText(), it.path("costMicros").asLong()));
    assertThat(reported).isEqualTo(calls);
    assertThat(report.path("from").asText()).isEqualTo(first.atDay(1).toString());
    assertThat(report.has("notice")).isFalse();

    CliSession cli = CliSession.of(finance, folder);
    assertThat(cli.run("usage", "--by", "month,team", "--team", "ledger").expect(0))
        .contains(
            "Total: $%d.00".formatted(dollars),
            "covers all calls from %s to %s".formatted(first.atDay(1), today));
    List<String> expected = new ArrayList<>();
    calls.forEach(
        (month, micros) -> {
          LocalDate end = YearMonth.parse(month).atEndOfMonth();
          expected.add(
              ",%s,%s-01,%s,\"all calls\""
                  .formatted(
                      BigDecimal.valueOf(micros, 6), month, end.isAfter(today) ? today : end));
        });
    String csv = cli.run("usage", "--by", "month,team", "--team", "ledger", "--csv").expect(0);
    assertThat(csv.lines().skip(1).toList())
        .zipSatisfy(expected, (line, end) -> assertThat(line).endsWith(end + ",0"));
    assertThat(cli.run("usage", "--by", "month", "--from", first.atDay(9)).expect(0))
        .contains("only a part of its first or last month");
  }

  private static void call(Client service, int times, Database database, LocalDate day)
      throws Exception {
    for (int i = 0; i < times; i++) {
      String text = day + " " + i;
      ask(service, "dear", text).expect(200);
      Eventually.get(
          "the call is logged",
          () -> column(service, "/v1/model-calls", "preview"),
          it -> it.contains(text));
    }
    LocalDate today = LocalDate.now(ZoneOffset.UTC);
    database.callBlocking(
        it ->
            Sql.update(
                    it,
                    "update model_usage set day = ? where caller = 'service:ledger' and day = ?",
                    day,
                    today)
                + Sql.update(
                    it,
                    "update model_call set started_at = ? where caller = 'service:ledger' and started_at >= ?",
                    day.atStartOfDay().atOffset(ZoneOffset.UTC),
                    today.atStartOfDay().atOffset(ZoneOffset.UTC)));
  }

  void readyRoles() throws Exception {
    admin.put("/v1/teams/legal", "{models: ['openai/*'], budget: 9/month}").expect(201);
    Client service = admin.keyFor("service:legal", "");
    String thread =
        ask(service, "dear", "merger", "Signalbox-Tags", "topic=merger")
            .expect(200)
            .header("Signalbox-Thread");

    Client finance = admin.keyFor("user:fiona", "finance-viewer");
    assertThat(column(finance, "/v1/usage?by=team", "team")).contains("legal");
    assertThat(finance.get("/v1/budgets/team:legal").json().at("/usage/0/used/money").asInt())
        .isEqualTo(1);
    for (String list : List.of("model-calls", "threads", "usage?by=tag:topic")) {
      assertThat(finance.get("/v1/" + list).expect(200).response().body()).doesNotContain("merger");
    }
    finance.get("/v1/threads/" + thread).problem(404);
    finance.get("/v1/audit").problem(403);
    ask(finance, "dear", "a").expect(403);

    Client auditor = admin.keyFor("user:audrey", "audit-viewer");
    assertThat(column(auditor, "/v1/usage?by=team", "team")).contains("legal");
    assertThat(auditor.get("/v1/threads/" + thread).expect(200).response().body())
        .contains("merger");
    auditor.get("/v1/audit").expect(200);
    auditor.get("/v1/policies").expect(200);
    auditor.put("/v1/teams/legal", "{}").problem(403);
    auditor.put("/v1/agents/spy", "{model: openai/dear}").problem(403);

    admin.put("/v1/roles/reader", "{permissions: ['usage:read']}").expect(201);
    Client reader = admin.keyFor("user:rolf", "reader");
    for (String query : List.of("by=month,team&format=csv", "team=legal", "key=service:legal")) {
      assertThat(reader.get("/v1/usage?" + query).problem(403).toString())
          .contains("finance-viewer");
    }
    assertThat(reader.get("/v1/usage").expect(200).json().path("notice").asText())
        .contains("only the calls of user:rolf");
  }
}
