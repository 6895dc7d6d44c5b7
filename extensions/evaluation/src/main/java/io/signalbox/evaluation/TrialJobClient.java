package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.llm.ModelRequestService;
import io.signalbox.http.mcp.JobToolService;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Makes calls in the job of a trial as the caller of its evaluation, who needs the same permissions
 * as an agent that makes them itself. Methods block.
 */
record TrialJobClient(JobService jobs, ModelRequestService models, JobToolService tools) {
  private static final String PERMISSION = "mcp:write";
  private static final Duration TOOL_HOLD = Duration.ofMinutes(1);

  /** Fails with 403 unless the caller may use jobs. */
  static void requirePermission(ApiCall call) {
    if (!call.caller().rights().allowsInAnyNamespace(PERMISSION)) {
      throw ProblemException.notPermitted(PERMISSION);
    }
  }

  JsonNode askModel(
      ApiCall call, String job, ModelApi api, String model, ObjectNode request, Duration timeout) {
    return TrialRuns.await(models.ask(inJob(call, job), api, model, request), timeout);
  }

  /** A call that the job refuses does not end the trial, whose comparison reports it as missing. */
  void callTool(ApiCall call, String job, int id, RecordedStep.ToolStep step, Duration timeout) {
    ApiCall inJob = inJob(call, job);
    // An imported case must keep to the limits on a client's JSON, such as those on numbers.
    JsonNode arguments =
        RequestBodyReader.parse(step.arguments().toString().getBytes(StandardCharsets.UTF_8));
    TrialRuns.await(
        Blocking.runOnVirtualThread(() -> tools.call(inJob, id, step.tool(), arguments, TOOL_HOLD)),
        timeout);
  }

  void end(ApiCall call, String job) {
    jobs.end(inJob(call, job));
  }

  private static ApiCall inJob(ApiCall call, String job) {
    requirePermission(call);
    return JobService.inReplay(call, job);
  }
}
