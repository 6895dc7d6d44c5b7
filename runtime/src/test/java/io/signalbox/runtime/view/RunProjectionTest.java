package io.signalbox.runtime.view;

import static io.signalbox.runtime.view.RunEventBatchBuilder.asked;
import static io.signalbox.runtime.view.RunEventBatchBuilder.called;
import static io.signalbox.runtime.view.RunEventBatchBuilder.completed;
import static io.signalbox.runtime.view.RunEventBatchBuilder.decided;
import static io.signalbox.runtime.view.RunEventBatchBuilder.error;
import static io.signalbox.runtime.view.RunEventBatchBuilder.settled;
import static io.signalbox.runtime.view.RunEventBatchBuilder.started;
import static io.signalbox.runtime.view.RunEventBatchBuilder.succeeded;
import static io.signalbox.runtime.view.RunEventBatchBuilder.task;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunProjectionTest {
  private static final String ASK = "/do/0/ask";

  @Test
  void aStartedRunHasARowWithItsStartParameters() {
    RunViewRow line =
        new RunEventBatchBuilder().turn(RunStatus.RUNNING, started(), task(2, 1, ASK)).line();
    assertThat(line.workflow().name()).isEqualTo("order");
    assertThat(line.labels()).containsEntry("team", "Blue");
    assertThat(line.startedAt()).isEqualTo(RunEventBatchBuilder.BEGIN);
    assertThat(line.endedAt()).isEmpty();
    assertThat(line.searchText()).isEqualTo("r1 shop/order team=blue");
    assertThat(line.open()).containsOnlyKeys(2L);
  }

  @Test
  void anApprovalHoldsTheRunBackUntilItIsSettled() {
    RunEventBatchBuilder turns =
        new RunEventBatchBuilder()
            .turn(RunStatus.WAITING, started(), task(2, 1, ASK), asked(2, ASK, "a1"));
    assertThat(turns.line().waitingFor()).containsExactly("approval " + ASK);
    assertThat(turns.approval("a1").status()).isEqualTo("open");
    turns.turn(RunStatus.RUNNING, decided(2, ASK, "a1", "approve"));
    assertThat(turns.line().waitingFor()).isEmpty();
    assertThat(turns.approval("a1").status()).isEqualTo("approved");
    assertThat(turns.approval("a1").decisions()).hasSize(1);
  }

  @Test
  void escalationLetsOthersDecideToo() {
    RunEventBatchBuilder turns =
        new RunEventBatchBuilder()
            .turn(RunStatus.WAITING, started(), task(2, 1, ASK), asked(2, ASK, "a1"))
            .turn(
                RunStatus.WAITING,
                new RunEvent.ApprovalEscalated(2, ASK, "a1", 1, List.of("role:chief")));
    assertThat(turns.approval("a1").approvers()).containsExactly("role:officer", "role:chief");
    assertThat(turns.approval("a1").escalated()).isEqualTo(1);
  }

  @Test
  void cancellingATaskCancelsItsSubtasksAndWithdrawsTheirApprovals() {
    RunEventBatchBuilder turns =
        new RunEventBatchBuilder()
            .turn(
                RunStatus.WAITING,
                started(),
                task(2, 1, "/do/0/fork"),
                task(4, 2, "/do/0/fork/a"),
                task(6, 4, ASK),
                asked(6, ASK, "a1"),
                task(9, 1, "/do/1/wait"),
                new RunEvent.WaitStarted(9, "/do/1/wait", RunEventBatchBuilder.BEGIN))
            .turn(RunStatus.WAITING, new RunEvent.TaskCancelled(2, "/do/0/fork", "lost"));
    assertThat(turns.line().open()).containsOnlyKeys(9L);
    assertThat(turns.line().waitingFor()).containsExactly("timer /do/1/wait");
    assertThat(turns.approval("a1").status()).isEqualTo("withdrawn");
  }

  @Test
  void waitsAreReportedByKind() {
    RunEventBatchBuilder turns =
        new RunEventBatchBuilder()
            .turn(
                RunStatus.WAITING,
                started(),
                task(2, 1, "/a"),
                task(4, 1, "/b"),
                task(6, 1, "/c"),
                new RunEvent.ListenStarted(
                    2, "/a", "s", new EventFilter(Map.of()), Optional.empty()),
                new RunEvent.RetryScheduled(4, "/b", 1, RunEventBatchBuilder.BEGIN, error("/b")),
                called(6, "/c", "r1-6", 1, CallKind.HTTP),
                new RunEvent.CallUnknown(6, "/c", "r1-6", OnUnknownOutcome.ASK, "node lost"));
    assertThat(turns.line().waitingFor()).containsExactly("event /a", "timer /b", "outcome /c");
    turns.turn(
        RunStatus.RUNNING,
        new RunEvent.TaskRetried(4, "/b", 1, Optional.empty()),
        new RunEvent.CallResolved(6, "/c", "r1-6", "succeeded", "user:ada", "saw it"),
        settled(6, "/c", "r1-6", succeeded(1)));
    assertThat(turns.line().waitingFor()).containsExactly("event /a");
  }

  @Test
  void anEndedRunWaitsForNothingAndKeepsItsFirstEnd() {
    RunEventBatchBuilder turns =
        new RunEventBatchBuilder()
            .turn(RunStatus.WAITING, started(), task(2, 1, ASK), asked(2, ASK, "a1"))
            .turn(
                RunStatus.CANCELLED,
                new RunEvent.TaskCancelled(2, ASK, "cancelled"),
                new RunEvent.RunCancelled("user:ada", Optional.empty()))
            .turn(RunStatus.CANCELLED, settled(2, ASK, "r1-2", succeeded(1)));
    assertThat(turns.line().waitingFor()).isEmpty();
    assertThat(turns.line().endedAt()).contains(RunEventBatchBuilder.BEGIN.plusSeconds(1));
    assertThat(turns.approval("a1").status()).isEqualTo("withdrawn");
  }

  @Test
  void aRetriedRunHasNoEnd() {
    RunEventBatchBuilder turns =
        new RunEventBatchBuilder()
            .turn(
                RunStatus.FAULTED,
                started(),
                task(2, 1, ASK),
                new RunEvent.TaskFaulted(2, ASK, error(ASK)),
                new RunEvent.RunFaulted(error(ASK)));
    assertThat(turns.line().endedAt()).isPresent();
    turns.turn(
        RunStatus.RUNNING,
        new RunEvent.RunRetried("user:ada", Optional.of(ASK), Optional.empty(), Optional.empty()));
    assertThat(turns.line().endedAt()).isEmpty();
    turns.turn(
        RunStatus.COMPLETED, task(7, 1, ASK), completed(7, ASK), new RunEvent.RunCompleted(ok()));
    assertThat(turns.line().open()).isEmpty();
    assertThat(turns.line().status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void aRunThatDoesNotBeginWithItsStartStopsTheViews() {
    RunEventBatchBuilder turns =
        new RunEventBatchBuilder().turn(RunStatus.RUNNING, task(2, 1, ASK));
    assertThatThrownBy(turns::projected)
        .isInstanceOf(ViewConsistencyException.class)
        .hasMessageContaining("r1");
  }

  private static com.fasterxml.jackson.databind.JsonNode ok() {
    return Json.object().put("ok", true);
  }
}
