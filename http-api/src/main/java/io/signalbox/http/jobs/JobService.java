package io.signalbox.http.jobs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ClientConnections;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunIds;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.JobFacts;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;

/**
 * Opens and ends jobs, and submits requests to them. Methods block, so call them on a virtual
 * thread.
 */
public record JobService(ModuleClients modules, RunStarter starter, ClientConnections connections) {
  /** The path prefix of a job's endpoints. */
  public static final String PATH = "/jobs/{job}";

  /** This is longer than the cluster needs to recover from the loss of a node. */
  public static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(45);

  private static final Duration DEFAULT_IDLE_TIMEOUT = Duration.ofHours(24);
  private static final Duration MAX_IDLE_TIMEOUT = Duration.ofDays(90);

  /** On a busy node, a job may need a second event batch before it accepts requests. */
  private static final Duration STARTING_PAUSE = Duration.ofMillis(50);

  private static final int MAX_NAME_LENGTH = 200;
  private static final int MAX_TASK_LENGTH = 8_000;

  /** A proxy keeps its connection when the agent restarts, so that connection proves nothing. */
  private static final Pattern PROXY_HEADER =
      Pattern.compile(
          "forwarded|via|x-forwarded-.*|x-real-ip|x-envoy-.*|l5d-.*|signalbox-passed-on");

  /**
   * Names that appear unchanged in the run ID. They are short and cannot be confused with the IDs
   * of a job's child runs.
   */
  private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9._-]{1,80}");

  /**
   * Returns the job endpoints. A job belongs to the caller that opened it, and needs no permissions
   * beyond those for the calls it makes.
   */
  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.put(PATH, HttpEndpoint.blocking(call -> ApiResponse.ok(open(call))))
            .requiresPermission("mcp:write"),
        HttpEndpoint.get(PATH, HttpEndpoint.blocking(call -> ApiResponse.ok(requireOwned(call))))
            .requiresPermission("mcp:read"),
        HttpEndpoint.delete(PATH, HttpEndpoint.blocking(this::end))
            .requiresPermission("mcp:write"));
  }

  /** Returns whether the request arrived at one of a job's endpoints. */
  public static boolean isJobRequest(ApiCall call) {
    return call.path().containsKey(JobRequest.JOB);
  }

  /** Returns the run ID of the job named in the path. */
  public static RunId runId(ApiCall call) {
    String name = call.path(JobRequest.JOB);
    if (name.length() > MAX_NAME_LENGTH) {
      throw ProblemException.invalid(
          "A job name may have at most " + MAX_NAME_LENGTH + " characters.");
    }
    return new RunId(
        call.tenant(),
        PLAIN_NAME.matcher(name).matches() ? name + ".job" : RunIds.derive(name) + "_job");
  }

  /** Opens a job explicitly. Its task is the one trusted text, so it can never be replaced. */
  private RunView open(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.jsonOrEmpty());
    Optional<String> task = fields.text(JobFacts.TASK);
    if (task.filter(it -> it.isBlank() || it.length() > MAX_TASK_LENGTH).isPresent()) {
      fields.addError(JobFacts.TASK, "must have from 1 to " + MAX_TASK_LENGTH + " characters");
    }
    fields.validate();
    RunView job = openOrCreate(call, task);
    if (task.isPresent() && !task.get().equals(job.input().path(JobFacts.TASK).textValue())) {
      throw ProblemException.conflict(
              "This job was opened with another task or without one. Use a new name for this task.")
          .withCode(ErrorCode.JOB_IN_USE);
    }
    return job;
  }

  /** Returns the caller's job, and starts it if it does not exist. */
  public RunView openOrCreate(ApiCall call) {
    return openOrCreate(call, Optional.empty());
  }

  private RunView openOrCreate(ApiCall call, Optional<String> task) {
    Duration idle = durationParameter(call, "idle", MAX_IDLE_TIMEOUT).orElse(DEFAULT_IDLE_TIMEOUT);
    ObjectNode input = Json.object().put("idle", idle.toString()).put("owner", call.caller().id());
    task.ifPresent(it -> input.put(JobFacts.TASK, it));
    try {
      return Blocking.await(
          starter.start(
              call,
              new RunStarter.StartRequest(
                  MessageOrigin.SYSTEM_NAMESPACE,
                  JobRequest.JOB,
                  Optional.empty(),
                  input,
                  Map.of(JobRequest.JOB, call.path(JobRequest.JOB)),
                  Optional.of(runId(call).id()),
                  false)));
    } catch (ProblemException conflict) {
      if (conflict.status() != 409) {
        throw conflict;
      }
      RunView job = requireOwned(call);
      if (job.status().ended()) {
        throw ProblemException.conflict("This job has ended. Use a new name to start another job.")
            .withCode(ErrorCode.JOB_ENDED);
      }
      return job;
    }
  }

  /**
   * Returns the caller's job. Fails with 404 if it does not exist, and with 409 if another caller
   * owns it.
   */
  public RunView requireOwned(ApiCall call) {
    RunView job = Blocking.await(modules.runs().get(runId(call)));
    if (!job.workflow().namespace().equals(MessageOrigin.SYSTEM_NAMESPACE)
        || !job.input().path("owner").asText().equals(call.caller().id())) {
      throw ProblemException.conflict("Another caller owns a job with this name.")
          .withCode(ErrorCode.JOB_IN_USE);
    }
    return job;
  }

  private ApiResponse end(ApiCall call) {
    if (!requireOwned(call).status().ended()) {
      Blocking.await(
          modules
              .runs()
              .ask(
                  runId(call),
                  replyTo ->
                      new RunCommand.Drive(
                          new JobRequest.End(),
                          call.caller().id(),
                          processId(call),
                          "",
                          Optional.empty(),
                          replyTo)));
    }
    return ApiResponse.noContent();
  }

  /**
   * Submits the request and returns the new or existing call that it maps to. Fails with 503 if the
   * job is unreachable within the timeout, for example while it moves away from a failed node.
   */
  public RunReply.IsCall submit(ApiCall call, JobRequest request, Duration timeout) {
    return submit(call, request, UUID.randomUUID().toString(), timeout);
  }

  /** Submits a request under a ticket, by which the job recognizes it if it arrives twice. */
  public RunReply.IsCall submit(ApiCall call, JobRequest request, String ticket, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    JobRequest stored =
        Blocking.await(
            modules.blobInliner().blobs().externalize(call.tenant(), request.sentBy(sender(call))));
    do {
      try {
        Optional<RunReply.IsCall> accepted =
            modules
                .runs()
                .askCall(
                    runId(call),
                    timeout,
                    replyTo ->
                        new RunCommand.Drive(
                            stored,
                            call.caller().id(),
                            processId(call),
                            ticket,
                            Optional.of(call.caller().caller()),
                            replyTo));
        if (accepted.isPresent()) {
          return accepted.get();
        }
      } catch (ProblemException problem) {
        if (problem.status() == 404) {
          openOrCreate(call);
        } else if (problem.errorCodeId().equals(ErrorCode.UNAVAILABLE.id())) {
          Blocking.pause(STARTING_PAUSE);
        } else {
          throw problem;
        }
      }
    } while (System.nanoTime() < deadline);
    throw ProblemException.notReady(
        "The job is temporarily unreachable. Retry in a moment.", Duration.ofSeconds(1));
  }

  private JobRequest.Sender sender(ApiCall call) {
    boolean isProxied =
        StreamSupport.stream(call.request().getHeaders().spliterator(), false)
            .anyMatch(it -> PROXY_HEADER.matcher(it.lowercaseName()).matches());
    return new JobRequest.Sender(
        isProxied ? Optional.empty() : connections.identify(call.request()),
        call.header("X-Stainless-Retry-Count").filter(it -> !it.equals("0")).isPresent());
  }

  private static Optional<String> processId(ApiCall call) {
    return call.header("Signalbox-Process")
        .map(it -> JobRequest.PROCESS + ResourceNames.requireValid("process", it))
        .or(
            () ->
                call.header("Mcp-Session-Id")
                    .map(it -> "session:" + ResourceNames.requireValid("session", it)));
  }

  /** Reads the query parameter {@code NAME} or the header {@code Signalbox-NAME}. */
  public static Optional<String> parameter(ApiCall call, String name) {
    return call.query(name).or(() -> call.header("Signalbox-" + name));
  }

  /**
   * Reads a duration from the query parameter {@code NAME} or the header {@code Signalbox-NAME}, in
   * seconds or in ISO 8601 format.
   */
  public static Optional<Duration> durationParameter(ApiCall call, String name, Duration max) {
    return parameter(call, name)
        .map(
            text -> {
              ProblemException invalid =
                  ProblemException.invalid(
                      "%s must be from 1 to %d seconds, given as a number or as a duration such as PT1M."
                          .formatted(name, max.toSeconds()));
              try {
                return Optional.of(Duration.parse(text.startsWith("P") ? text : "PT" + text + "S"))
                    .filter(it -> it.toSeconds() >= 1 && it.compareTo(max) <= 0)
                    .orElseThrow(() -> invalid);
              } catch (DateTimeException _) {
                throw invalid;
              }
            });
  }
}
