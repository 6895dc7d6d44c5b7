package io.signalbox.boot.views;

import static io.signalbox.boot.views.TestJournalWriter.begin;
import static io.signalbox.boot.views.TestJournalWriter.turn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.protocol.view.Views;
import io.signalbox.protocol.view.Views.HistoryEvent;
import io.signalbox.protocol.view.Views.RunRow;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.view.PostgresViews;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

class PostgresViewsTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();
  private static final int LONG_TURNS = 1_000;
  private static Optional<ViewsHarness> views = Optional.empty();

  @BeforeAll
  static void fill() throws SQLException {
    var _ = DATABASE.database().callBlocking(PostgresViewsTest::write);
    ViewsHarness fresh = new ViewsHarness(DATABASE.database());
    views = Optional.of(fresh);
    fresh.reader();
    fresh.caughtUp();
  }

  @AfterAll
  static void stop() {
    views.ifPresent(ViewsHarness::close);
  }

  private static int write(Connection connection) throws SQLException {
    for (int i = 0; i < 25; i++) {
      Map<String, String> labels = Map.of("team", i % 2 == 0 ? "blue" : "red");
      RunEvent start = TestJournalWriter.started(i < 20 ? "order" : "refund", labels, i == 24);
      // several in the same instant: the order is still a total one
      Instant at = TestJournalWriter.BEGIN.plusSeconds(i / 5);
      TestJournalWriter.write(
          connection,
          "t|r%02d".formatted(i),
          1,
          TestJournalWriter.at(turn(1, RunStatus.RUNNING, start), at));
    }
    TestJournalWriter.write(
        connection, "t|r00", 2, turn(2, RunStatus.COMPLETED, TestJournalWriter.completed()));
    TestJournalWriter.write(connection, "other|r01", 1, begin());
    RunEvent odd = TestJournalWriter.started("odd\0name", Map.of("a\0b", "c\0d"), false);
    TestJournalWriter.write(connection, "odd|x", 1, turn(1, RunStatus.RUNNING, odd));
    TestJournalWriter.write(
        connection,
        "t|r01",
        2,
        turn(
            2,
            RunStatus.WAITING,
            TestJournalWriter.task(2, "/do/0/ask"),
            TestJournalWriter.asked(2, "/do/0/ask", "a1")));
    TestJournalWriter.write(connection, "talk|x", 1, begin());
    RunEvent task = TestJournalWriter.task(2, "/do/0/ask");
    TestJournalWriter.write(
        connection,
        "talk|x",
        2,
        turn(2, RunStatus.RUNNING, task, TestJournalWriter.message(2, "x-2")));
    TestJournalWriter.talk(connection, "session|talk|ada|x-2", "x-2", "x-22");
    TestJournalWriter.write(connection, "long|x", 1, begin());
    for (int i = 2; i <= LONG_TURNS; i++) {
      boolean last = i == LONG_TURNS;
      RunEvent[] facts = {
        new RunEvent.RunResumed("user:ada", Optional.empty()),
        last ? TestJournalWriter.completed() : new RunEvent.RunResumed("b", Optional.empty())
      };
      RunStatus status = last ? RunStatus.COMPLETED : RunStatus.RUNNING;
      TestJournalWriter.write(connection, "long|x", i, turn(2L * i - 2, status, facts));
    }
    return 0;
  }

  private static ViewsHarness views() {
    return views.orElseThrow();
  }

  private static List<String> ids(Views.RunFilter filter) {
    return views().ask(it -> it.listRuns(filter, 500, Optional.empty())).items().stream()
        .map(RunRow::id)
        .toList();
  }

  @Test
  void pagesAreNewestFirstWithoutGapsOrDuplicates() {
    List<String> seen = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    do {
      Views.Page<Views.RunRow> page = views().list("t", 7, cursor);
      page.items().forEach(run -> seen.add(run.id()));
      cursor = page.nextCursor();
    } while (cursor.isPresent());
    assertThat(seen)
        .containsExactlyElementsOf(
            IntStream.rangeClosed(0, 23).mapToObj(i -> "r%02d".formatted(23 - i)).toList());
  }

  @Test
  void everyConditionNarrowsTheList() {
    assertThat(ids(with("completed", "", "", "", ""))).containsExactly("r00");
    assertThat(ids(with("", "refund", "", "", ""))).hasSize(4);
    assertThat(ids(with("", "order", "team=red", "", ""))).hasSize(10);
    assertThat(ids(with("", "", "", "R07", ""))).containsExactly("r07");
    assertThat(ids(with("", "", "", "shop/refund team=blue", ""))).hasSize(2);
    assertThat(ids(with("", "", "", "100% '_", ""))).isEmpty();
    assertThat(ids(with("", "", "", "", "2026-01-01T00:00:04Z"))).hasSize(4);
  }

  private static Views.RunFilter with(
      String status, String workflow, String label, String text, String from) {
    return new Views.RunFilter(
        "t",
        Visibility.ALL,
        set(status),
        Optional.empty(),
        set(workflow),
        set(label),
        set(text),
        set(from).map(Instant::parse),
        Optional.empty(),
        Optional.empty(),
        false,
        true,
        Optional.empty());
  }

  private static Optional<String> set(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }

  @Test
  void aTenantSeesItsOwnRunsOnly() {
    assertThat(views().ids("other")).containsExactly("r01");
    assertThat(views().ids("nobody")).isEmpty();
  }

  @Test
  void anInvalidQueryIsRefusedWithTheOffendingField() {
    assertThat(fault(with("done", "", "", "", ""), Optional.empty())).isEqualTo("/status");
    assertThat(fault(with("", "", "team", "", ""), Optional.empty())).isEqualTo("/label");
    assertThat(fault(ViewsHarness.all("t"), Optional.of("bad"))).isEqualTo("/cursor");
  }

  private static String fault(Views.RunFilter filter, Optional<String> cursor) {
    Refusal refusal = views().refusal(it -> it.listRuns(filter, 5, cursor));
    return ((Refusal.Invalid) refusal).faults().getFirst().pointer();
  }

  @Test
  void approvalsAreListedWithTheirRequests() {
    var reply =
        views()
            .ask(
                it ->
                    it.listApprovals(
                        new Principal("t", "user:reader", Set.of(), false),
                        Optional.of("open"),
                        Optional.empty(),
                        50,
                        Optional.empty()));
    List<ApprovalView> items = reply.items();
    assertThat(items).hasSize(1);
    assertThat(items.getFirst().run()).isEqualTo("r01");
    assertThat(items.getFirst().approvers()).containsExactly("role:officer");
    assertThat(views().list("t", 500, Optional.empty()).items())
        .filteredOn(run -> run.id().equals("r01"))
        .singleElement()
        .satisfies(run -> assertThat(run.waitingFor()).containsExactly("approval /do/0/ask"));
  }

  @Test
  void aHistoryContinuesFromAnyNumberAndSaysWhenItHasEnded() {
    RunId run = new RunId("long", "x");
    long most = 2L * LONG_TURNS - 1;
    for (long after : new long[] {0, 1, 2, 777, 778, most - 1, most, most + 5}) {
      Views.Events events = views().ask(it -> it.history(run, after, 300));
      long last = Math.min(after + 300, most);
      assertThat(events.items())
          .extracting(HistoryEvent::seq)
          .containsExactlyElementsOf(LongStream.rangeClosed(after + 1, last).boxed().toList());
      assertThat(events.ended()).as("after %d", after).isEqualTo(last == most);
    }
  }

  @Test
  void aRunningRunsHistoryHasNotEnded() {
    Views.Events events = views().ask(it -> it.history(new RunId("t", "r05"), 0, 100));
    assertThat(events.items()).hasSize(1);
    assertThat(events.ended()).isFalse();
  }

  @Test
  void anUnknownRunIsNotFound() {
    RunId nobody = new RunId("t", "nobody");
    Refusal missing =
        new Refusal.NotFound("There is no run nobody.").withCode(ErrorCode.RUN_NOT_FOUND);
    assertThat(views().refusal(it -> it.history(nobody, 0, 10))).isEqualTo(missing);
    assertThat(views().refusal(it -> it.trace(nobody))).isEqualTo(missing);
  }

  @Test
  void aTraceIsOneTree() {
    var spans = views().ask(it -> it.trace(new RunId("t", "r01")));
    assertThat(spans.at("/children/0/task").textValue()).isEqualTo("/do/0/ask");
    assertThat(spans.at("/children/0/children/0/kind").textValue()).isEqualTo("approval");
  }

  @Test
  void aTraceShowsTheModelCallsOfItsOwnMessageOnly() {
    var spans = views().ask(it -> it.trace(new RunId("talk", "x")));
    var agent = spans.at("/children/0/children/0");
    assertThat(agent.path("name").textValue()).isEqualTo("ada");
    assertThat(agent.path("children")).hasSize(1);
    assertThat(agent.at("/children/0/id").textValue()).isEqualTo("x-2/1");
    assertThat(agent.at("/children/0/status").textValue()).isEqualTo("running");
  }

  @Test
  @Timeout(60)
  void aTenantWithManyReadsDoesNotDelayOneWithFew() throws InterruptedException {
    BlockingQueue<Runnable> reads = new LinkedBlockingQueue<>();
    Database slow = new Database(DATABASE.database().pool(), reads::add);
    Views views =
        PostgresViews.create(
                slow,
                ContentKeyStore.disabled(),
                ViewsHarness.settings("max-concurrent-queries = 1"))
            .withPolicy(ClientPolicy.STANDARD.withTimeout(Duration.ofMinutes(1)));
    var running = views.listRuns(ViewsHarness.all("t"), 5, Optional.empty());
    var queued = views.listRuns(ViewsHarness.all("t"), 5, Optional.empty());
    var excess = views.listRuns(ViewsHarness.all("t"), 5, Optional.empty());
    var quiet = views.listRuns(ViewsHarness.all("other"), 5, Optional.empty());
    var backlog = views.backlog();
    Runnable first = reads.take();
    reads.take().run(); // readiness needs no place, and was asked last: the others are in line
    first.run();
    reads.take().run();
    reads.take().run();
    assertThat(List.of(running, queued, backlog)).allSatisfy(it -> assertThat(it).isCompleted());
    assertThat(Blocking.join(quiet).items()).extracting(RunRow::id).containsExactly("r01");
    assertThatThrownBy(() -> Blocking.join(excess)).hasMessageStartingWith("Too many lists");
  }

  @Test
  void unstorableValuesDoNotStopTheViews() {
    RunRow run = views().list("odd", 1, Optional.empty()).items().getFirst();
    assertThat(run.workflow()).isEqualTo("odd\ufffdname");
    assertThat(run.labels()).containsEntry("a\ufffdb", "c\ufffdd");
  }
}
