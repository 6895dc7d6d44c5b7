package io.signalbox.http.jobs;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.replay.ComparisonOptions;
import java.util.List;

/** Supplies the cases of suites to the jobs that replay them. */
@FunctionalInterface
public interface SuiteCaseSource {
  /** The source on a gateway without suites, which refuses every replay of a case. */
  SuiteCaseSource NONE =
      (_, _, _) -> {
        throw ProblemException.notFound(
            "This gateway has no suites. Install the evaluation extension to replay a case.");
      };

  /**
   * The recording of a suite's case, with the case's input as its task, and its stand-ins.
   *
   * @param onOpened binds the replay to the case, once it has been opened
   */
  record SavedCase(Recording recording, List<ReplayOptions.StandIn> standIns, Runnable onOpened) {}

  /**
   * Returns a case for the job of the request, or fails if the caller may not read it. It blocks.
   */
  SavedCase load(ApiCall call, String suite, String name);

  /** Returns the exclusions and decisions that are kept for a replay or its case. It blocks. */
  default ComparisonOptions review(String tenant, String replayId) {
    return ComparisonOptions.NONE;
  }
}
