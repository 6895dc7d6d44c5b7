package io.signalbox.replay;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.RecordedWait;
import io.signalbox.protocol.recording.RecordedWait.End;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compares the waits of a recording with those of its replay. A model's withdrawal of a call
 * becomes an effect, except for a wait that the replay never had. It is pure.
 */
final class WaitComparator {

  private final Recording recorded;
  private final Recording replayed;
  private final List<RecordedWait> begunAgain = new ArrayList<>();
  private final List<RecordedWait> unrepeated = new ArrayList<>();

  WaitComparator(Recording recorded, Recording replayed) {
    this.recorded = recorded;
    this.replayed = replayed;
    List<RecordedWait> others = new ArrayList<>(RecordedWait.in(replayed));
    for (RecordedWait wait : RecordedWait.in(recorded)) {
      var sameCall =
          others.stream().filter(it -> it.tool().equals(wait.tool()) && it.from() == wait.from());
      Optional<RecordedWait> other = sameCall.filter(_ -> wait.spansMessage()).findFirst();
      if (other.isPresent()) {
        others.remove(other.get());
        begunAgain.add(wait);
      }
      if (wait.end() == End.OPEN || other.filter(it -> it.until() == wait.until()).isEmpty()) {
        unrepeated.add(wait);
      }
    }
  }

  /** Returns the recording with its withdrawals as further steps. */
  Recording recorded() {
    return withWithdrawals(recorded, begunAgain);
  }

  /** Returns the replay with its withdrawals as further steps. */
  Recording replayed() {
    return withWithdrawals(replayed, RecordedWait.in(replayed));
  }

  /** Says which wait the replay did not repeat, if there is one. */
  Optional<String> findGap() {
    return unrepeated.stream()
        .findFirst()
        .map(
            it ->
                (it.end() == End.OPEN
                        ? "The call of %s still waited when it was recorded, so the recording lacks the end of its turn."
                        : "The call of %s waited while another message was answered, and the replay did not repeat that wait.")
                    .formatted(it.tool()));
  }

  private static Recording withWithdrawals(Recording side, List<RecordedWait> waits) {
    List<RecordedStep> steps = new ArrayList<>(side.steps());
    for (RecordedWait wait : waits) {
      if (wait.end() == End.WITHDRAWN_BY_MODEL
          && wait.step().map(side.steps()::get).orElse(null)
              instanceof RecordedStep.ToolStep call) {
        steps.add(withdrawal(call, wait, hasSibling(side, wait)));
      }
    }
    var duration = side.durationMs();
    return new Recording(
        side.version(), side.source(), side.input(), side.tools(), steps, side.result(), duration);
  }

  private static boolean hasSibling(Recording side, RecordedWait wait) {
    return RecordedWait.in(side).stream()
        .filter(it -> it.tool().equals(wait.tool()) && it.from() == wait.from())
        .anyMatch(it -> !it.step().equals(wait.step()));
  }

  /**
   * A wait has another id in each replay, so the step names the call by its tool and message, and
   * by its arguments if that message has several such calls.
   */
  private static RecordedStep withdrawal(
      RecordedStep.ToolStep call, RecordedWait wait, boolean hasSibling) {
    ObjectNode named =
        Json.object()
            .put("tool", call.tool())
            .put("requestedInMessage", wait.from())
            .put("withdrawnInMessage", wait.until());
    return new RecordedStep.ToolStep(
        InternalTools.WITHDRAW,
        call.agent(),
        hasSibling ? named.set("arguments", call.arguments()) : named,
        true,
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.of(new Outcome.Succeeded(Json.object().put("withdrawn", true), Usage.NONE)),
        Optional.empty(),
        0,
        Optional.empty());
  }
}
