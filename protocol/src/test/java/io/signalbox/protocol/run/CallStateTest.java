package io.signalbox.protocol.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks the sequences of events whose meaning depends on whether the call was sent. */
class CallStateTest {
  private static final RunEvent SENT =
      new RunEvent.CallDispatched(
          2,
          "/t",
          "r-2",
          1,
          CallKind.TOOL,
          "pay",
          Json.object(),
          Optional.empty(),
          OnUnknownOutcome.ASK,
          Instant.EPOCH,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
  private static final RunEvent LOST =
      new RunEvent.CallUnknown(2, "/t", "r-2", OnUnknownOutcome.IDEMPOTENT, "lost");
  private static final RunEvent CANCELLED = new RunEvent.TaskCancelled(2, "/t", "stop");
  private static final RunEvent TIMED_OUT =
      settled(new Outcome.Failed("timeout", 408, "", Optional.empty()));

  private static RunEvent held(String rule) {
    return new RunEvent.CallHeld(
        2,
        "/t",
        "r-2",
        0,
        CallKind.TOOL,
        "pay",
        Json.object(),
        Optional.empty(),
        OnUnknownOutcome.ASK,
        rule,
        "",
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static RunEvent settled(Outcome outcome) {
    return new RunEvent.CallSettled(2, "/t", "r-2", outcome, "answer");
  }

  private static CallState after(RunEvent... events) {
    CallState state = CallState.REQUESTED;
    for (RunEvent event : events) {
      state = state.after(event);
    }
    return state;
  }

  @Test
  void aCancelledCallIsWithdrawnOnlyIfNoAttemptMayHaveTakenEffect() {
    assertThat(after(SENT, held("budget:day"), CANCELLED)).isEqualTo(CallState.WITHDRAWN);
    assertThat(after(SENT, CANCELLED)).isEqualTo(CallState.UNKNOWN);
    assertThat(after(SENT, LOST, SENT, held("budget:day"), CANCELLED)).isEqualTo(CallState.UNKNOWN);
  }

  @Test
  void aDeclinedCallHasNotFailed() {
    RunEvent declined =
        new RunEvent.CallAnswered(2, "/t", "w", "declined", "", "ada", Optional.empty());
    RunEvent told = settled(new Outcome.Failed("authorization", 403, "", Optional.empty()));
    assertThat(after(held("confirmation"), declined, told)).isEqualTo(CallState.REJECTED);
  }

  @Test
  void aTimeoutEndsAConfirmationButLeavesAClientsToolOpen() {
    assertThat(after(held("confirmation"), TIMED_OUT)).isEqualTo(CallState.EXPIRED);
    assertThat(after(SENT, held("client"), TIMED_OUT).mayHaveTakenEffect()).isTrue();
  }

  @Test
  void aLateAnswerSettlesAnUnknownCallForGood() {
    CallState state =
        after(SENT, CANCELLED, settled(new Outcome.Succeeded(Json.object(), Usage.NONE)), LOST);
    assertThat(state).isEqualTo(CallState.SUCCEEDED);
    assertThat(state.isFinal()).isTrue();
  }

  @Test
  void onlyAnUnlistedTransitionIsReported() {
    List<String> unlisted = new ArrayList<>();
    CallStateTracker calls = CallStateTracker.checking(unlisted::add);
    List.of(SENT, LOST, LOST, SENT, TIMED_OUT, CANCELLED).forEach(calls::add);
    assertThat(unlisted).isEmpty();

    calls.add(SENT);
    assertThat(unlisted).singleElement().asString().contains("FAILED by CallDispatched");
    assertThat(calls.find(2)).contains(CallState.FAILED);
  }

  @Test
  void aCallWhoseBeginningWasNotReadHasNoState() {
    CallStateTracker calls = CallStateTracker.from(3);
    calls.add(CANCELLED);
    calls.add(SENT);
    assertThat(calls.find(SENT)).isEmpty();
  }
}
