package io.signalbox.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.RunIds;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the runs whose content a stored idempotent response may hold, so that erasure finds it. */
final class StoredResponseRuns {

  /** The places where the responses of the REST, A2A and MCP endpoints name their run. */
  private static final List<String> POINTERS =
      List.of(
          "/run",
          "/result/id",
          "/result/task/id",
          "/result/task/taskId",
          "/result/taskId",
          "/result/message/taskId");

  private StoredResponseRuns() {}

  /** Returns the ids. One that belongs to no run is harmless. */
  static List<String> of(ApiCall call, ApiResponse.JsonResponse response) {
    JsonNode body = response.body().orElseGet(Json::object);
    Stream<Optional<String>> named =
        Stream.of(
            call.seed().map(RunIds::derive),
            Optional.ofNullable(response.headers().get("Signalbox-Run")),
            Optional.ofNullable(body.path("id").textValue()).filter(_ -> body.has("workflow")),
            Optional.ofNullable(call.path().get("id"))
                .filter(_ -> call.endpoint().pattern().startsWith("/v1/runs/")),
            jobRun(call));
    return Stream.concat(
            named.flatMap(Optional::stream),
            Stream.concat(
                    POINTERS.stream().map(body::at),
                    body.at("/result/tasks").valueStream().map(it -> it.path("id")))
                .filter(JsonNode::isTextual)
                .map(JsonNode::textValue))
        .filter(it -> it.indexOf('\0') < 0)
        .distinct()
        .toList();
  }

  private static Optional<String> jobRun(ApiCall call) {
    try {
      return Optional.of(call)
          .filter(JobService::isJobRequest)
          .map(it -> JobService.runId(it).id());
    } catch (ProblemException invalidName) {
      return Optional.empty(); // The response is the refusal of this name.
    }
  }
}
