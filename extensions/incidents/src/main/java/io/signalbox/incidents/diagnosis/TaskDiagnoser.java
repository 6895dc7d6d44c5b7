package io.signalbox.incidents.diagnosis;

import io.signalbox.incidents.diagnosis.RunDiagnoser.WaitAnalyzer;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Cause;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Kind;
import io.signalbox.incidents.diagnosis.RunDiagnosis.State;
import io.signalbox.protocol.job.JobLeaseView;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.RunEvent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Explains a task that has failed or is held up by its workers. It is pure. */
final class TaskDiagnoser {
  private static final String START_WORKER =
      "Start a worker that serves this task's function, with a key of the same team or principal. It then continues the task. Cancel the run if the work is no longer wanted.";

  private TaskDiagnoser() {}

  static Optional<RunDiagnosis> diagnose(String run, DiagnosisHistory history, Instant now) {
    Optional<JobLeaseView> lease = history.lease();
    if (lease.isEmpty()) {
      return Optional.empty();
    }
    List<Cause> failure =
        history
            .events()
            .flatMap(
                it ->
                    Optional.of(it.event())
                        .filter(RunEvent.JobAttemptFailed.class::isInstance)
                        .map(event -> describe((RunEvent.JobAttemptFailed) event, it.seq()))
                        .stream())
            .reduce((_, later) -> later)
            .stream()
            .toList();
    if (history.faulted.isPresent() && !failure.isEmpty()) {
      return Optional.of(diagnoseFault(run, history, failure.getFirst()));
    }
    return diagnoseWorkers(history, lease.get(), failure)
        .map(it -> addQuestions(it, WaitAnalyzer.analyze(run, history, now)));
  }

  /** Adds the calls that need a person, who can answer before a worker comes. */
  private static RunDiagnosis addQuestions(RunDiagnosis ofWorkers, List<WaitAnalyzer.Wait> waits) {
    List<Finding> questions =
        waits.stream()
            .filter(it -> !it.cause().task().isEmpty())
            .filter(it -> it.stuck() || it.cause().kind() == Kind.APPROVAL)
            .map(WaitAnalyzer.Wait::toFinding)
            .toList();
    if (questions.isEmpty()) {
      return ofWorkers;
    }
    var causes = Stream.concat(ofWorkers.causes().stream(), questions.stream().map(Finding::cause));
    return RunDiagnoser.diagnosis(
        ofWorkers.state(),
        causes.limit(RunDiagnoser.MAX_CAUSES).toList(),
        "One of the task's calls needs a person. %s %s"
            .formatted(questions.getFirst().remedy(), ofWorkers.next()));
  }

  private static Optional<RunDiagnosis> diagnoseWorkers(
      DiagnosisHistory history, JobLeaseView lease, List<Cause> failure) {
    if (history.findUnfinishedJob().isPresent()) {
      long seq = history.findUnfinishedJob().get().seq();
      var cause = new Cause("", seq, Kind.SUSPENDED, "no worker has claimed the task");
      return Optional.of(RunDiagnoser.diagnosis(State.STUCK, List.of(cause), START_WORKER));
    }
    if (history.stopped.isPresent()) {
      return Optional.empty();
    }
    return switch (lease.stage()) {
      case LEASED, WAITING -> Optional.empty();
      case DELAYED ->
          Optional.of(
              RunDiagnoser.diagnosis(
                  State.WAITING,
                  failure,
                  "A worker tries again at %s. Correct the cause if it will not pass by itself."
                      .formatted(lease.until().orElseThrow())));
      case READY -> {
        long seq = history.events().reduce((_, later) -> later).orElseThrow().seq();
        var cause = new Cause("", seq, Kind.OTHER, "the task is ready, and waits for a worker");
        yield Optional.of(RunDiagnoser.diagnosis(State.WAITING, List.of(cause), START_WORKER));
      }
    };
  }

  /** The gateway does not know what the function has caught, but only how its last call ended. */
  private static RunDiagnosis diagnoseFault(String run, DiagnosisHistory history, Cause failure) {
    Optional<TaskRecord> rejected =
        history
            .findLast(it -> it.hasApproval("rejected"))
            .filter(it -> history.hasEndedByRejection() && it.result().isEmpty());
    if (rejected.isEmpty()) {
      boolean replaysFailure =
          history
              .findLast(it -> it.call.isPresent())
              .filter(it -> it.isIn(CallState.FAILED))
              .flatMap(it -> it.last(RunEvent.CallLeased.class))
              .isPresent();
      String retry =
          replaysFailure
              ? "The task's last call of a protected function failed, and a retry gets the same failure. If that ended the task, correct the cause, and make the task catch the failure and call again, with a new `key` if the function has one. Otherwise correct the task's function or its worker. Then run `signalbox runs retry %s`."
                  .formatted(run)
              : "Correct the function or its worker, then run `signalbox runs retry %s`. The task keeps the results of its calls."
                  .formatted(run);
      return RunDiagnoser.diagnosis(State.FAILED, List.of(failure), retry);
    }
    TaskRecord call = rejected.get();
    long seq = call.last(RunEvent.ApprovalDecided.class).map(it -> it.seq()).orElse(failure.seq());
    var cause = new Cause(call.task, seq, Kind.APPROVAL_REJECTED, DiagnosisMessages.rejected(call));
    String next =
        "The task's last call was rejected, and a retry gets the same rejection. If the task should go on without that call, make the function handle the rejection, then run `signalbox runs retry %s`."
            .formatted(run);
    return RunDiagnoser.diagnosis(State.FAILED, List.of(cause, failure), next);
  }

  private static Cause describe(RunEvent.JobAttemptFailed failure, long seq) {
    return new Cause("", seq, Kind.OTHER, "an attempt at the task failed: " + failure.error());
  }
}
