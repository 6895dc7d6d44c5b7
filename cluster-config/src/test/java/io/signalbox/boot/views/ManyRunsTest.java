package io.signalbox.boot.views;

import static io.signalbox.boot.views.TestJournalWriter.begin;
import static io.signalbox.boot.views.TestJournalWriter.turn;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.view.Views;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that list queries stay fast with 100 000 runs. It needs a quiet machine. */
@Tag("long")
class ManyRunsTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final Duration LIST = Duration.ofMillis(300);
  private static final Duration HISTORY = Duration.ofSeconds(1);
  private static final int EVENTS = 20_000;
  private static final String FILL =
      """
      insert into run_view (tenant, id, namespace, workflow, version, digest, status, labels,
        started_at, ended_at, waiting_for, hidden, search, open)
      select 't', 'run-' || i, 'ns' || i % 10, 'wf' || i % 100, '1.0.0', 'd',
        (array['completed', 'completed', 'completed', 'faulted', 'running', 'waiting'])[1 + i % 6],
        jsonb_build_object('team', 't' || i % 50, 'order', 'o' || i),
        timestamptz '2026-01-01' + i * interval '1 minute',
        case when i % 6 < 4 then timestamptz '2026-01-01' + i * interval '1 minute' end,
        '[]', false, 'run-' || i || ' ns' || i % 10 || '/wf' || i % 100 || ' order=o' || i || ' team=t' || i % 50,
        '{}'
      from generate_series(1, 100000) i
      """;

  private static Optional<ViewsHarness> views = Optional.empty();

  /** What a list can be asked for; absent where a field is empty. */
  private record Filter(String status, String workflow, String label, String text, String from) {}

  @BeforeAll
  static void fill() throws SQLException {
    var _ = DATABASE.database().callBlocking(ManyRunsTest::write);
    views = Optional.of(new ViewsHarness(DATABASE.database()));
  }

  @AfterAll
  static void stop() {
    views.ifPresent(ViewsHarness::close);
  }

  private static int write(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(FILL);
      statement.execute("analyze run_view");
    }
    TestJournalWriter.write(connection, "t|long", 1, begin());
    int seq = 2;
    for (int row = 2; seq < EVENTS; row++) {
      List<RunEvent> facts = new ArrayList<>();
      int first = seq;
      for (int i = 0; i < 5; i++) {
        facts.add(TestJournalWriter.task(seq, "/do/" + row + "/step"));
        seq += 2;
      }
      TestJournalWriter.write(
          connection,
          "t|long",
          row,
          turn(first, RunStatus.RUNNING, facts.toArray(RunEvent[]::new)));
    }
    return seq;
  }

  private static Optional<String> given(String text) {
    return Optional.of(text).filter(it -> !it.isEmpty());
  }

  private static Views.Page<Views.RunRow> list(Filter filter) {
    return views
        .orElseThrow()
        .ask(
            it ->
                it.listRuns(
                    new Views.RunFilter(
                        "t",
                        Visibility.ALL,
                        given(filter.status()),
                        Optional.empty(),
                        given(filter.workflow()),
                        given(filter.label()),
                        given(filter.text()),
                        given(filter.from()).map(Instant::parse),
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        true,
                        Optional.empty()),
                    50,
                    Optional.empty()));
  }

  @Test
  void everyListFilterRespondsQuickly() {
    List<Filter> filters =
        List.of(
            new Filter("", "", "", "", ""),
            new Filter("faulted", "", "", "", ""),
            new Filter("", "wf7", "", "", ""),
            new Filter("waiting", "wf11", "", "", "2026-02-01T00:00:00Z"),
            new Filter("", "", "team=t7", "", ""),
            new Filter("", "", "order=o4711", "", ""),
            new Filter("", "", "", "order=o4711", ""),
            new Filter("faulted", "", "", "nothing has this", ""));
    List<Duration> times = List.of(Duration.ofDays(1));
    for (int i = 0; i < 3 && slow(times).compareTo(LIST) >= 0; i++) { // something else may be busy
      times = measured(filters);
    }
    assertThat(slow(times)).as(times.toString()).isLessThan(LIST);
  }

  /** What 95 of 100 stay below. */
  private static Duration slow(List<Duration> times) {
    return times.get(times.size() * 95 / 100);
  }

  private static List<Duration> measured(List<Filter> filters) {
    List<Duration> times = new ArrayList<>();
    for (int round = 0; round < 11; round++) {
      for (Filter filter : filters) {
        long begun = System.nanoTime();
        Views.Page<Views.RunRow> page = list(filter);
        if (round > 0) { // the first ones load what asks
          times.add(Duration.ofNanos(System.nanoTime() - begun));
        }
        assertThat(page.items().isEmpty()).isEqualTo(filter.text().startsWith("nothing"));
      }
    }
    Collections.sort(times);
    return times;
  }

  @Test
  void theSummaryRespondsQuickly() {
    Principal ada = new Principal("t", "user:ada", Set.of("admin"), false);
    Duration best = HISTORY;
    for (int i = 0; i < 10; i++) {
      long begun = System.nanoTime();
      Views.Summary found =
          views.orElseThrow().ask(it -> it.summarize(ada, Instant.parse("2026-03-01T00:00:00Z")));
      Duration took = Duration.ofNanos(System.nanoTime() - begun);
      best = took.compareTo(best) < 0 ? took : best;
      assertThat(found.runs().getOrDefault("running", java.util.Map.of())).isNotEmpty();
    }
    assertThat(best).isLessThan(LIST);
  }

  @Test
  void aLongHistoryOpensWithinASecond() {
    Duration best = HISTORY.multipliedBy(100);
    for (int i = 0; i < 20 && best.compareTo(HISTORY) >= 0; i++) {
      long begun = System.nanoTime();
      long after = 0;
      Views.Events page;
      do {
        long from = after;
        page = views.orElseThrow().ask(it -> it.history(new RunId("t", "long"), from, 1000));
        after = page.items().getLast().seq();
      } while (page.more());
      Duration took = Duration.ofNanos(System.nanoTime() - begun);
      best = took.compareTo(best) < 0 ? took : best;
      assertThat(after).isGreaterThanOrEqualTo(EVENTS);
    }
    assertThat(best).isLessThan(HISTORY);
  }
}
