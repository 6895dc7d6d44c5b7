package io.signalbox.incidents.diagnosis;

import io.signalbox.incidents.activity.CallSeries;
import io.signalbox.incidents.activity.ProblemKind;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.runtime.run.job.UnfinishedJobCheck;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One thing that went wrong in a run, without content. The series and the reason are its
 * fingerprint.
 *
 * @param task the JSON pointer of the task, if one is known
 * @param calls the number of the run's calls that it affected
 * @param used the resources whose change could have caused it
 */
public record Trouble(
    String run,
    CallSeries series,
    Reason reason,
    Instant at,
    String task,
    int calls,
    List<String> used) {
  /** The kind of trouble, with its error code and the refusing rule. */
  public record Reason(ProblemKind kind, String code, Optional<String> rule) {
    /** A call waited because of taint tracking, and people approved it unchanged. */
    public static final Reason TAINT_HOLD =
        new Reason(ProblemKind.STUCK, "taint_hold", Optional.empty());

    /** The agent of a job went quiet with a call outstanding. */
    public static final Reason UNFINISHED_JOB =
        new Reason(ProblemKind.STUCK, UnfinishedJobCheck.CODE, Optional.empty());

    /** Returns a reason that is no error. */
    public static Reason of(ProblemKind kind) {
      return new Reason(kind, kind.text(), Optional.empty());
    }

    static Reason of(ErrorCode code, Optional<String> rule) {
      return new Reason(ProblemKind.of(code), code.id(), rule);
    }
  }
}
