package io.signalbox.runtime.run.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.action.ActionLedger;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.run.entity.BatchProcessor.DecidedBatch;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class BatchPhaseTest {
  private static final BatchPhase.Idle IDLE = new BatchPhase.Idle();
  private static final BatchPhase.Loading LOADING = new BatchPhase.Loading();
  private static final DecidedBatch BATCH = batch(List.of());
  private static final JournalRow<RunEventBatch> ROW = row();
  private static final Optional<RunState> RESULT = Optional.of(RunState.UNSTARTED);

  private static DecidedBatch batch(List<RunResponder.PendingReply> replies) {
    return new DecidedBatch(
        Optional.empty(),
        new TenantRules(0, Map.of(), Map.of()),
        RunState.UNSTARTED,
        0,
        List.of(),
        replies,
        false,
        new ActionLedger("r", ActionLedger.Facts.NONE),
        Instant.EPOCH);
  }

  private static JournalRow<RunEventBatch> row() {
    return JournalRow.of(
        new RunEventBatch(1, Instant.EPOCH, "", List.of(), RunStatus.RUNNING, Optional.empty()));
  }

  /** Returns the phases of a batch that began in the given phase. */
  private static List<BatchPhase> phasesAfter(BatchPhase start) {
    return List.of(
        start.decisionStarted(), start.storeStarted(BATCH), start.writeStarted(ROW, RESULT));
  }

  @Test
  void aBatchPassesThroughAllPhasesAndReturnsToIdle() {
    BatchPhase loading = IDLE.loadStarted();
    BatchPhase deciding = loading.loadEnded().decisionStarted();
    BatchPhase storing = deciding.decisionEnded().storeStarted(BATCH);
    BatchPhase writing = storing.writeStarted(ROW, RESULT);

    assertThat(List.of(loading, deciding, storing, writing, writing.writeEnded()))
        .containsExactly(
            LOADING,
            new BatchPhase.Deciding(IDLE),
            new BatchPhase.Storing(BATCH, IDLE),
            new BatchPhase.Writing(ROW, RESULT, IDLE),
            IDLE);
  }

  @Test
  void aDecisionWithoutEventsReturnsToThePhaseBeforeIt() {
    assertThat(IDLE.decisionStarted().decisionEnded()).isEqualTo(IDLE);
    assertThat(LOADING.decisionStarted().decisionEnded()).isEqualTo(LOADING);
  }

  @Test
  void anInlineDecisionLeavesThePhaseUnchanged() {
    assertThat(IDLE.decisionEnded()).isEqualTo(IDLE);
    assertThat(LOADING.decisionEnded()).isEqualTo(LOADING);
  }

  @Test
  void onlyDecidingStoringAndWritingBlockTheNextBatch() {
    assertThat(List.<BatchPhase>of(IDLE, LOADING)).noneMatch(BatchPhase::isBatchInProgress);
    assertThat(phasesAfter(IDLE))
        .allMatch(BatchPhase::isBatchInProgress)
        .noneMatch(BatchPhase::isLoadInProgress);
  }

  @Test
  void aLoadStaysInProgressWhileABatchOvertakesIt() {
    assertThat(phasesAfter(LOADING)).allMatch(BatchPhase::isLoadInProgress);
    assertThat(
            LOADING
                .decisionStarted()
                .decisionEnded()
                .storeStarted(BATCH)
                .writeStarted(ROW, RESULT)
                .writeEnded())
        .isEqualTo(LOADING);
  }

  @Test
  void theEndOfALoadDoesNotEndTheBatchThatOvertookIt() {
    assertThat(phasesAfter(LOADING).stream().map(BatchPhase::loadEnded))
        .containsExactlyElementsOf(phasesAfter(IDLE));
  }

  @Test
  void aRecoveryEndsOnlyAWrite() {
    assertThat(IDLE.writeStarted(ROW, RESULT).writeEnded()).isEqualTo(IDLE);
    assertThat(List.of(IDLE, LOADING, IDLE.decisionStarted(), IDLE.storeStarted(BATCH)))
        .allMatch(phase -> phase.writeEnded().equals(phase));
  }

  @Test
  void theDecidedStateIsReusedOnlyForTheRowBeingWritten() {
    BatchPhase writing = IDLE.writeStarted(ROW, RESULT);

    assertThat(writing.stateAfter(ROW)).isEqualTo(RESULT);
    assertThat(writing.stateAfter(row())).isEmpty();
    assertThat(writing.writeEnded().stateAfter(ROW)).isEmpty();
    assertThat(IDLE.writeStarted(ROW, Optional.empty()).stateAfter(ROW)).isEmpty();
  }

  @Test
  void callersOfABatchStillWaitWhileItsBlobsAreStored() {
    var reply =
        new RunResponder.PendingReply(
            TestInbox.<RunReply>create().getRef(),
            new RunInput.Tick(),
            Optional.empty(),
            Optional.empty());

    assertThat(IDLE.storeStarted(batch(List.of(reply))).hasPendingReplies()).isTrue();
    assertThat(IDLE.storeStarted(BATCH).hasPendingReplies()).isFalse();
    assertThat(IDLE.hasPendingReplies()).isFalse();
  }
}
