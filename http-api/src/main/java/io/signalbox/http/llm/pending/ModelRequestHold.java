package io.signalbox.http.llm.pending;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.responses.ResponsesHistory;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.jobs.PendingCallMarker;
import io.signalbox.http.mcp.JobToolResults;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.ThreadStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Holds one model request of a job until the tool calls that it shows as "not done yet" have
 * settled. It only reads the job, so a client may leave and send the request again. Methods block,
 * and only one thread may use an instance.
 */
public final class ModelRequestHold {

  private static final String LIMIT_PARAMETER = "wait";
  private static final Duration MAX_LIMIT = Duration.ofHours(24);
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  /** Each placeholder costs a message to the job. A job has fewer calls than this. */
  private static final int MAX_PLACEHOLDERS = 4_000;

  private final JobService jobs;
  private final ApiCall call;
  private final PendingTranscript transcript;
  private final Duration limit;
  private final long startNanos = System.nanoTime();

  private ModelRequestHold(JobService jobs, ApiCall call, PendingTranscript transcript) {
    this.jobs = jobs;
    this.call = call;
    this.transcript = transcript;
    this.limit =
        JobService.durationParameter(call, LIMIT_PARAMETER, MAX_LIMIT)
            .orElse(ChatFormat.MAX_CALL_DURATION);
  }

  /** Returns the hold that a job's request needs, unless the client has switched holding off. */
  public static Optional<ModelRequestHold> find(
      JobService jobs, ThreadStore threads, ApiCall call, ClientRequest request) {
    if (JobService.parameter(call, LIMIT_PARAMETER).equals(Optional.of("0"))) {
      return Optional.empty();
    }
    return PendingTranscript.find(request, () -> referencedItems(threads, call, request))
        // A job tells any caller about its calls, so the owner must be checked here.
        .filter(_ -> isOwnJob(jobs, call))
        .map(it -> new ModelRequestHold(jobs, call, it));
  }

  /** If the provider keeps the conversation, the request has a result without its tool call. */
  private static List<JsonNode> referencedItems(
      ThreadStore threads, ApiCall call, ClientRequest request) {
    return request.api() != ModelApi.RESPONSES
        ? List.of()
        : ResponsesHistory.referencedIds(request.body()).stream()
            .flatMap(
                id -> threads.findByClientId(call.tenant(), call.caller().owner(), id).stream())
            .flatMap(it -> it.response().stream())
            .flatMap(it -> it.path("output").valueStream())
            .toList();
  }

  private static boolean isOwnJob(JobService jobs, ApiCall call) {
    long deadline = System.nanoTime() + JobService.FAILOVER_TIMEOUT.toNanos();
    while (true) {
      try {
        return !jobs.requireOwned(call).status().ended();
      } catch (ProblemException | RefusalException e) {
        int status = ProblemMapper.toProblem(e).status();
        if (status == 404 || status == 409) {
          return false;
        }
        if (status != 503 || System.nanoTime() > deadline) {
          throw e;
        }
        Blocking.pause(RETRY_PAUSE);
      }
    }
  }

  /**
   * Waits for the calls, and returns the request with their results. If the job ends meanwhile, its
   * calls have no results, and the job refuses the request when it is submitted.
   *
   * @param whileWaiting is called every few seconds with whether a call waits for an approval; it
   *     keeps the connection open, and throws if the client has left
   */
  public ClientRequest await(Consumer<Boolean> whileWaiting) {
    if (transcript.placeholders().size() > MAX_PLACEHOLDERS) {
      throw ProblemException.invalid(
          "The request has %d tool results that are not done yet, but the limit is %d. Shorten the conversation."
              .formatted(transcript.placeholders().size(), MAX_PLACEHOLDERS));
    }
    return transcript.substitute(it -> awaitResult(it, whileWaiting));
  }

  private Optional<JsonNode> awaitResult(
      PendingTranscript.Placeholder placeholder, Consumer<Boolean> whileWaiting) {
    PendingCallMarker marker = placeholder.marker();
    Optional<RunReply.IsCall> known = Optional.empty();
    while (true) {
      Optional<RunReply.IsCall> previous = known;
      known = poll(marker.call(), previous).or(() -> previous);
      if (known.isPresent()) {
        RunReply.IsCall state = known.get();
        if (state.toolCall().filter(placeholder::standsFor).isEmpty()) {
          return Optional.empty();
        }
        if (state.outcome().isPresent()) {
          return state
              .outcome()
              .map(it -> JobToolResults.format(it, state.toolCall(), marker.raw()));
        }
      }

      Optional<RunView.WaitingFor> waitsFor = known.flatMap(RunReply.IsCall::waitsFor);
      if (!remaining().isPositive()) {
        throw limitReached(waitsFor);
      }
      whileWaiting.accept(waitsFor.filter(ModelRequestHold::isApproval).isPresent());
    }
  }

  /** The first reply comes at once, so that a marker is checked before anything waits for it. */
  private Optional<RunReply.IsCall> poll(long number, Optional<RunReply.IsCall> known) {
    Duration timeout =
        known.isEmpty()
            ? POLL_TIMEOUT
            : Duration.ofNanos(
                Math.clamp(remaining().toNanos(), RETRY_PAUSE.toNanos(), POLL_TIMEOUT.toNanos()));
    boolean patient = known.flatMap(RunReply.IsCall::waitsFor).isPresent();
    try {
      var runs = jobs.modules().runs();
      RunId job = JobService.runId(call);
      return runs.askCall(
          job, timeout, to -> new RunCommand.Follow(number, 0, patient, known.isEmpty(), to));
    } catch (ProblemException | RefusalException e) {
      if (ProblemMapper.toProblem(e).status() != 503) {
        throw e;
      }
      Blocking.pause(RETRY_PAUSE);
      return Optional.empty();
    }
  }

  private Duration remaining() {
    return limit.minusNanos(System.nanoTime() - startNanos);
  }

  private static boolean isApproval(RunView.WaitingFor waitingFor) {
    return waitingFor.kind().equals("approval");
  }

  /**
   * The model must not see "not done yet" even now. It would repeat the call, and later requests
   * would then show it the same result twice.
   */
  private ProblemException limitReached(Optional<RunView.WaitingFor> waitsFor) {
    Optional<String> waiting =
        waitsFor.map(it -> ("waiting for " + it.kind() + " " + it.id().orElse("")).strip());
    String detail =
        "A tool call in this request is still %s after %d seconds (Signalbox-Wait). The call continues. Send the same request again."
            .formatted(waiting.orElse("running"), limit.toSeconds());
    return (waitsFor.filter(ModelRequestHold::isApproval).isPresent()
            ? ProblemException.of(409, "approval-pending", detail)
                .withCode(ErrorCode.APPROVAL_PENDING)
            : ProblemException.of(504, "timeout", detail))
        .retryAfter(RETRY_AFTER);
  }
}
