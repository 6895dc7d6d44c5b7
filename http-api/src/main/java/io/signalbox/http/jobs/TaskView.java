package io.signalbox.http.jobs;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.runs.LeaseAddress;
import io.signalbox.protocol.job.JobEntryPoint;
import io.signalbox.protocol.job.JobLeaseView;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.WorkflowError;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A task as its starters and workers see it.
 *
 * @param error the reason for a fault, or else for the latest failed attempt
 * @param errorCode the stable code of a fault, a skip or a replacement
 * @param waitingFor first the waits that a person has to end
 * @param lease present only if the caller holds the lease
 */
record TaskView(
    String name,
    String run,
    String entryPoint,
    String status,
    Optional<JsonNode> input,
    Optional<JsonNode> output,
    int failures,
    Optional<String> error,
    Optional<String> errorCode,
    List<RunView.WaitingFor> waitingFor,
    Optional<Lease> lease) {
  private static final Set<String> WAITS_FOR_PEOPLE = Set.of("approval", "outcome", "connection");

  /** A lease, and the path that takes the place of {@code /jobs/NAME} while it lasts. */
  record Lease(String id, String path) {}

  /** Describes the run. Only a worker that has just claimed the task needs its input. */
  static TaskView of(RunView run, Optional<LeaseAddress> held, boolean withInput) {
    return new TaskView(
        run.labels().getOrDefault(JobRequest.JOB, ""),
        run.id(),
        run.labels().getOrDefault(ReservedLabels.TASK, ""),
        status(run),
        Optional.ofNullable(run.input().get(JobEntryPoint.INPUT_FIELD)).filter(_ -> withInput),
        run.output().map(it -> it.get(JobEntryPoint.OUTPUT_FIELD)),
        run.lease().map(JobLeaseView::failures).orElse(0),
        run.error()
            .flatMap(WorkflowError::detail)
            .or(() -> run.lease().flatMap(JobLeaseView::error)),
        run.error().flatMap(it -> it.errorCode().asField()),
        run.waitingFor().stream()
            .sorted(Comparator.comparing(it -> !WAITS_FOR_PEOPLE.contains(it.kind())))
            .toList(),
        held.map(it -> new Lease(it.id(), it.path())));
  }

  private static String status(RunView run) {
    if (run.waitingFor().stream().anyMatch(it -> it.kind().equals(RunView.WaitingFor.QUEUE))) {
      return "queued";
    }
    return run.status().ended() || run.status() == RunStatus.SUSPENDED
        ? run.status().text()
        : run.lease().map(it -> it.stage().text()).orElse("queued");
  }
}
