package io.signalbox.protocol.suite;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Stores evaluations and their trials. One driver at a time holds the lease of a running
 * evaluation. Methods block, and fail with {@link RefusalException}.
 */
public interface EvaluationStore {
  /** The claim of a process to run an evaluation's trials for a while. */
  record Lease(String driver, Duration length) {}

  /**
   * The trials of one case that have the same status.
   *
   * @param skipReason why they were skipped, which is the same for all of them
   */
  record Tally(
      String caseName,
      Trial.Status status,
      int trials,
      long costMicros,
      Optional<String> skipReason) {
    /** Returns whether the client of an external agent chose not to run these trials. */
    public boolean wereLeftOut() {
      return skipReason.equals(Optional.of(Trial.LEFT_OUT));
    }
  }

  /** Stores an evaluation with one pending trial for each case and repeat, and removes old ones. */
  void create(String tenant, Evaluation evaluation, List<SuiteCase> cases, Lease lease);

  Optional<Evaluation> find(String tenant, String id);

  /** Lists a suite's evaluations that started before the given one, newest first. */
  List<Evaluation> list(String tenant, String suite, Optional<String> before, int limit);

  /**
   * Lists a thread's model comparisons that started before the given one, newest first. Those that
   * were erased are left out.
   */
  List<Evaluation> listComparisons(
      String tenant, String thread, Optional<String> before, int limit);

  /** Counts the trials, in the order of their cases. */
  List<Tally> tally(String id);

  /** Returns what the trials have cost so far. */
  long costMicros(String id);

  /** Lists the trials whose numbers follow the given one. */
  List<Trial> listTrials(String id, int after, int limit);

  /** Lists the numbers of the trials that have this status. */
  List<Integer> listNumbers(String id, Trial.Status status);

  /** Extends the lease, and returns false if the evaluation has ended or has another driver. */
  boolean renew(String id, Lease lease);

  /** Ends the lease at once, so that the evaluation is interrupted. */
  void interrupt(String id, String driver, String detail);

  /** Takes over an interrupted evaluation, and returns whether that succeeded. */
  boolean resume(String id, Lease lease);

  /**
   * Starts the next attempt of a trial that has not ended, unless another attempt than the given
   * one was started meanwhile.
   */
  boolean startTrial(String id, int number, int lastAttempt);

  /** Adds the cost of an attempt that was given up. */
  void addCost(String id, int number, long costMicros);

  /**
   * Stores the result of a trial's current attempt. The last result completes the evaluation. A
   * result that arrives after an interruption is dropped, because the stopping node may have caused
   * it. The trial then runs again.
   */
  void finishTrial(String id, Trial trial, Trial.Result result);

  /** Cancels an evaluation that has not ended, and returns the trials that were running. */
  List<Integer> cancel(String id, String detail);

  /** Deletes an evaluation, unless it has not ended, or a legal hold or a requirement keeps it. */
  void delete(String tenant, String id);
}
