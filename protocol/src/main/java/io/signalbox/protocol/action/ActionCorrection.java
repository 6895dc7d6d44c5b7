package io.signalbox.protocol.action;

import io.signalbox.protocol.LowerCaseEnum;
import io.signalbox.protocol.run.CallState;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * What a person or a compensation has said about an action after its run had settled it. The run's
 * journal stays as it is, and a later change of the call's state there replaces the correction.
 *
 * @param by a principal, or {@code run:ID} for a compensation
 */
public record ActionCorrection(Verdict outcome, String by, Optional<String> reason, Instant at) {
  /** The permission to overrule an outcome that is known. */
  public static final String PERMISSION = "admin:action:correct";

  /** What has become of the action. */
  public enum Verdict implements LowerCaseEnum {
    SUCCEEDED,
    FAILED,
    /** The action took effect and was undone, so it counts for no identity and no limit. */
    REVERSED,
    /** The action's compensation has run without the right to reverse it, so it still counts. */
    COMPENSATED;

    public static Verdict parse(String text) {
      return valueOf(text.toUpperCase(Locale.ROOT));
    }

    /** Returns whether the action's effect remains. */
    public boolean counts() {
      return this == SUCCEEDED || this == COMPENSATED;
    }
  }

  /** Returns the state that replaces the call's own. */
  public CallState state() {
    return outcome == Verdict.FAILED ? CallState.FAILED : CallState.SUCCEEDED;
  }

  public ActionCorrection withoutReason() {
    return new ActionCorrection(outcome, by, Optional.empty(), at);
  }
}
