package io.signalbox.boot.views;

import static io.signalbox.boot.views.TestJournalWriter.begin;
import static io.signalbox.boot.views.TestJournalWriter.turn;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.incidents.diagnosis.DiagnosisQuery;
import io.signalbox.incidents.diagnosis.RunDiagnosis;
import io.signalbox.incidents.problem.ProblemMonitor;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.paging.ListTotal;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.view.ApprovalInbox;
import io.signalbox.protocol.view.Views;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the views of what a user can decide, what needs attention and what was spent. */
class UserOverviewTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();
  private static final Instant NOW = TestJournalWriter.BEGIN.plusSeconds(60);
  private static Optional<ViewsHarness> views = Optional.empty();

  @BeforeAll
  static void fill() throws SQLException {
    var _ = DATABASE.database().callBlocking(UserOverviewTest::write);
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
    asked(connection, "never", "user:ada", Optional.empty(), "role:officer");
    asked(
        connection,
        "late",
        "user:ada",
        Optional.of(NOW.plusSeconds(900)),
        "user:\"bo\\b\"",
        "role:officer");
    asked(connection, "soon", "user:ada", Optional.of(NOW.plusSeconds(30)), "role:officer");
    asked(connection, "over", "user:ada", Optional.of(NOW.minusSeconds(1)), "role:officer");
    asked(connection, "own", "user:olga", Optional.of(NOW.plusSeconds(10)), "role:officer");
    asked(connection, "others", "user:ada", Optional.of(NOW.plusSeconds(10)), "role:clerk");
    TestJournalWriter.write(connection, "t|busy", 1, begin());
    TestJournalWriter.write(connection, "t|broken", 1, begin());
    WorkflowError error = WorkflowError.standard("runtime", 500, "x", "y", "/do/0/a");
    TestJournalWriter.write(
        connection, "gate|t|3", 1, "gate-turn", new SessionEventBatch(NOW, "", List.of(), false));
    TestJournalWriter.write(
        connection,
        "t|good",
        1,
        TestJournalWriter.at(begin(), TestJournalWriter.BEGIN.minusSeconds(60)));
    TestJournalWriter.write(
        connection, "t|good", 2, turn(2, RunStatus.COMPLETED, TestJournalWriter.completed()));
    changed(connection, "agent", "ada", "1", "small", TestJournalWriter.BEGIN.minusSeconds(90));
    changed(connection, "agent", "ada", "2", "large", TestJournalWriter.BEGIN.minusSeconds(30));
    changed(connection, "policy", "house", "1", "", TestJournalWriter.BEGIN.minusSeconds(20));
    TestJournalWriter.write(connection, "t|alike", 1, begin());
    for (String run : List.of("t|broken", "t|alike")) {
      TestJournalWriter.write(
          connection, run, 2, turn(2, RunStatus.FAULTED, new RunEvent.RunFaulted(error)));
    }
    TestJournalWriter.write(connection, "t|doubt", 1, begin());
    TestJournalWriter.write(
        connection,
        "t|doubt",
        2,
        turn(
            2,
            RunStatus.WAITING,
            TestJournalWriter.task(2, "/do/0/pay"),
            new RunEvent.CallUnknown(
                2, "/do/0/pay", "doubt-2", OnUnknownOutcome.ASK, "no answer")));
    for (int i = 1; i <= 2; i++) {
      ModelAnswer answer =
          new ModelAnswer.Text("hi", Json.object(), new Usage(1, 20, 3, 500), Optional.empty());
      SessionEvent said = new SessionEvent.ModelReplied("k" + i, 1, answer);
      TestJournalWriter.write(
          connection,
          "session|t|ada|s",
          i,
          "session-turn",
          new SessionEventBatch(NOW, "", List.of(said), false));
    }
    return 0;
  }

  private static void changed(
      Connection connection, String kind, String name, String version, String model, Instant at)
      throws SQLException {
    try (var statement =
        connection.prepareStatement(
            "insert into resource (tenant, kind, namespace, name, version, digest, body, source,"
                + " created_at) values ('t', ?, '', ?, ?, ?, json_build_object('model', ?), '',"
                + " ?)")) {
      statement.setString(1, kind);
      statement.setString(2, name);
      statement.setString(3, version);
      statement.setString(4, kind + name + version);
      statement.setString(5, model);
      statement.setObject(6, at.atOffset(java.time.ZoneOffset.UTC));
      statement.executeUpdate();
    }
  }

  private static void asked(
      Connection connection, String run, String by, Optional<Instant> expires, String... approvers)
      throws SQLException {
    TestJournalWriter.write(connection, "t|" + run, 1, begin());
    RunEvent question =
        new RunEvent.ApprovalRequested(
            2,
            "/do/0/ask",
            run + "-2",
            "Ship it?",
            NullNode.getInstance(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            by,
            List.of(approvers),
            1,
            expires,
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty());
    TestJournalWriter.write(
        connection,
        "t|" + run,
        2,
        turn(2, RunStatus.WAITING, TestJournalWriter.task(2, "/do/0/ask"), question));
  }

  private static Principal person(String id, String role, String namespace) {
    return new Principal(
        "t",
        id,
        Set.of(role),
        false,
        Optional.of(new Permissions(List.of(Set.of(new Grant(namespace, "*"))))),
        Optional.empty());
  }

  private static List<String> mine(Principal by, int limit, Optional<String> cursor) {
    return page(by, limit, cursor).items().stream().map(it -> it.approval().run()).toList();
  }

  private static Views.Page<ApprovalInbox.Entry> page(
      Principal by, int limit, Optional<String> cursor) {
    var query =
        new ApprovalInbox.Query(ApprovalInbox.Folder.WAITING, "", ListRequest.of(limit, cursor));
    return views.orElseThrow().ask(it -> it.listInbox(by, NOW, query)).page();
  }

  @Test
  void approvalsAreSortedByExpiryAndLimitedToThoseTheUserCanDecide() {
    Principal olga = person("user:olga", "officer", "*");
    assertThat(mine(olga, 50, Optional.empty())).containsExactly("soon", "late", "never");
    assertThat(mine(person("user:\"bo\\b\"", "x", "*"), 50, Optional.empty()))
        .containsExactly("late");
    assertThat(mine(person("user:olga", "officer", "elsewhere"), 50, Optional.empty())).isEmpty();
    var first = page(olga, 2, Optional.empty());
    assertThat(first.items()).hasSize(2);
    assertThat(mine(olga, 2, first.nextCursor())).containsExactly("never");
  }

  @Test
  void aCountSaysWhenItHasStoppedBeforeTheEndOfTheList() {
    String copy =
        """
        insert into approval_view (tenant, id, run, status, requested_at, body, asked, ends_at)
        select tenant, 'copy-' || n, run, status, requested_at, body, asked, ends_at
        from approval_view, generate_series(1, 10000) n where run = 'others'
        """;
    Principal clerk = person("user:carl", "clerk", "*");
    var query =
        new ApprovalInbox.Query(
            ApprovalInbox.Folder.WAITING,
            "",
            new ListRequest(1, Optional.empty(), Optional.empty(), true));
    try {
      DATABASE.database().callOrRefuse(it -> Sql.update(it, copy));
      assertThat(views.orElseThrow().ask(it -> it.listInbox(clerk, NOW, query)).page().total())
          .contains(new ListTotal(10_000, false));
      DATABASE
          .database()
          .callOrRefuse(
              it -> Sql.update(it, "delete from approval_view where id like 'copy-____%'"));
      assertThat(views.orElseThrow().ask(it -> it.listInbox(clerk, NOW, query)).page().total())
          .contains(new ListTotal(1000, true));
    } finally {
      DATABASE
          .database()
          .callOrRefuse(it -> Sql.update(it, "delete from approval_view where id like 'copy-%'"));
    }
  }

  @Test
  void aFaultedRunIsDiagnosedAndThoseThatFailedAlikeAreCounted() {
    var keys = ContentKeyStore.of(views.orElseThrow().kit().system().classicSystem());
    RunId run = new RunId("t", "broken");
    var monitor = new ProblemMonitor(DATABASE.database(), keys);
    monitor.catchUp();
    DATABASE
        .database()
        .callOrRefuse(it -> Sql.update(it, "update problem_check set due = 'epoch'"));
    monitor.catchUp();
    RunDiagnosis found =
        DATABASE
            .database()
            .callOrRefuse(
                it -> new DiagnosisQuery(it, keys).diagnose(run, Visibility.ALL, NOW, false))
            .orElseThrow();
    assertThat(found.state()).isEqualTo(RunDiagnosis.State.FAILED);
    assertThat(found.differs()).as("the run used neither the agent nor the policy").isEmpty();
    assertThat(found.alike()).isEqualTo(new RunDiagnosis.Alike(1, List.of("alike")));
  }

  @Test
  void changesSinceAPositionAreReportedOnceInTheirCurrentState() {
    ViewsHarness all = views.orElseThrow();
    Views.Changed here = changes(all, Optional.empty());
    assertThat(here.items()).isEmpty();
    assertThat(changes(all, Optional.of(here.position()))).isEqualTo(here);
    Views.Changed since = changes(all, Optional.of("0-0"));
    assertThat(since.position()).isEqualTo(here.position());
    assertThat(since.items())
        .contains(
            new Views.Change("run", "broken", "faulted", Optional.of("shop")),
            new Views.Change("approval", "soon-2", "open", Optional.of("shop")),
            new Views.Change("agent", "ada", "idle", Optional.empty()))
        .doesNotHaveDuplicates()
        .noneMatch(it -> it.id().equals("3"));
  }

  private static Views.Changed changes(ViewsHarness all, Optional<String> after) {
    return all.ask(it -> it.listChanges(new Principal("t", "user:reader", Set.of(), false), after));
  }

  @Test
  void theSummaryCountsByStatusAndNamespace() {
    Views.Summary summary =
        views.orElseThrow().ask(it -> it.summarize(person("user:olga", "officer", "*"), NOW));
    assertThat(summary.approvals()).isEqualTo(3);
    assertThat(summary.runs())
        .containsEntry("running", Map.of("shop", 1L))
        .containsEntry("waiting", Map.of("shop", 7L))
        .containsEntry("faulted", Map.of("shop", 2L))
        .containsEntry("unknownOutcomes", Map.of("shop", 1L));
    assertThat(summary.spent()).containsExactly(new Views.Spent("ada", new Usage(2, 40, 6, 1000)));
  }
}
