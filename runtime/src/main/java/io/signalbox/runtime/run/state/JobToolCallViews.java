package io.signalbox.runtime.run.state;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.job.JobToolCallView;
import java.util.Optional;

/** Describes a job's calls to the endpoints that deliver their results. All methods are pure. */
final class JobToolCallViews {

  private JobToolCallViews() {}

  /** Clients keep the reference in their transcripts, so its derivation must not change. */
  static Optional<JobToolCallView> of(RunId run, TaskExecution execution) {
    return execution
        .asked()
        .map(
            it ->
                new JobToolCallView(
                    JsonDigest.of(
                        Json.object()
                            .put("run", run.text())
                            .put("call", execution.id())
                            .put("name", it.callId())
                            .put("startedAt", execution.startedAt().toEpochMilli())),
                    it.tool(),
                    it.arguments(),
                    it.edited(),
                    it.told()
                        .flatMap(JobCallRequests::tracking)
                        .filter(JobCallRequests.Tracking::mayRepeat)
                        .isPresent()));
  }
}
