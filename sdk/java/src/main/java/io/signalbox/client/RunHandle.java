package io.signalbox.client;

import static io.signalbox.client.RetryingTransport.encode;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.client.SignalboxException.Problem;
import io.signalbox.client.SignalboxException.WaitTimeoutException;
import io.signalbox.client.SignalboxException.WorkFailedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads, awaits and steers one run. It holds no state, so it outlives restarts of the gateway. */
public final class RunHandle {
  /** The phase of a run. A phase that a later gateway adds is UNKNOWN. */
  public enum Status {
    PENDING,
    RUNNING,
    WAITING,
    SUSPENDED,
    CANCELLED,
    FAULTED,
    COMPLETED,
    @JsonEnumDefaultValue
    UNKNOWN
  }

  /** A run at one moment. */
  public record State(
      String id,
      Status status,
      JsonNode input,
      List<Wait> waitingFor,
      Instant startedAt,
      @Nullable JsonNode output,
      @Nullable Problem error) {
    public boolean hasEnded() {
      return status == Status.COMPLETED || status == Status.FAULTED || status == Status.CANCELLED;
    }
  }

  /** Something that a run waits for. Its kind is, for example, approval, event or outcome. */
  public record Wait(String kind, String task, String what, @Nullable String id) {}

  /** An entry of a run's history, such as {@code task.completed}. */
  public record Event(long seq, Instant time, String type, String task, JsonNode data) {}

  private final RetryingTransport transport;
  private final String id;
  private final String path;

  RunHandle(RetryingTransport transport, String id) {
    this.transport = transport;
    this.id = id;
    this.path = "/v1/runs/" + encode(id);
  }

  public String id() {
    return id;
  }

  public State state() {
    return transport.get(path, State.class);
  }

  /** Streams the history after a sequence number, or 0, until the run ends. Close the stream. */
  public Stream<Event> events(long after) {
    return new ResumingEventReader(transport, path + "/history", Long.toString(after), this::endsAt)
        .stream(Event.class);
  }

  private boolean endsAt(String seq) {
    String rest = path + "/history?limit=1&after=" + seq;
    return state().hasEnded() && transport.get(rest, JsonNode.class).path("items").isEmpty();
  }

  /** Waits for the output. Throws a {@link WorkFailedException} if the run does not complete. */
  public <T> T result(Class<T> type, Duration timeout) {
    State completed =
        await(timeout, it -> Optional.of(it).filter(run -> run.status() == Status.COMPLETED));
    return ClientJson.convert(completed.output(), type);
  }

  /** Waits until the run asks for an approval, and returns the first one. */
  public Approval awaitApproval(Duration timeout) {
    String approval = Objects.requireNonNull(awaitWaiting("approval", timeout).id());
    return transport.get("/v1/approvals/" + encode(approval), Approval.class);
  }

  /** Waits until the run has a wait of this kind. */
  public Wait awaitWaiting(String kind, Duration timeout) {
    return await(
        timeout, run -> run.waitingFor().stream().filter(it -> it.kind().equals(kind)).findFirst());
  }

  private <T> T await(Duration timeout, Function<State, Optional<T>> finder) {
    long start = System.nanoTime();
    for (long millis = 25; ; millis = Math.min(2 * millis, 1000)) {
      State run = state();
      Optional<T> found = finder.apply(run);
      if (found.isPresent()) {
        return found.get();
      }
      String detail = "Run \"" + id + "\" is " + run.status();
      if (run.hasEnded()) {
        throw new WorkFailedException(
            Objects.requireNonNullElse(run.error(), new Problem(409, null, detail + ".")));
      }
      if (Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) >= 0) {
        detail += " after " + timeout + ". It waits for " + run.waitingFor() + ".";
        throw new WaitTimeoutException(new Problem(408, null, detail));
      }
      RetryingTransport.pause(millis);
    }
  }

  public State suspend(String reason) {
    return transport.post(path + "/suspend", Map.of("reason", reason), State.class);
  }

  public State resume() {
    return transport.post(path + "/resume", Map.of(), State.class);
  }

  public State cancel(String reason) {
    return transport.post(path + "/cancel", Map.of("reason", reason), State.class);
  }

  /** Continues a faulted run without repeating its completed writes. */
  public State retry() {
    return transport.post(path + "/retry", Map.of(), State.class);
  }

  /** Like {@link #retry}, and confirms that the writes whose outcome is unknown had no effect. */
  public State retryResendingUnknown() {
    return transport.post(path + "/retry", Map.of("resendUnknown", true), State.class);
  }

  /**
   * Settles a call whose outcome is unknown as succeeded with a result, as failed, or with retry.
   */
  public State resolve(Wait call, String outcome, @Nullable Object result, String reason) {
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Resolution(
        String task,
        @Nullable String call,
        String outcome,
        @Nullable Object result,
        String reason) {}
    var resolution = new Resolution(call.task(), call.id(), outcome, result, reason);
    return transport.post(path + "/resolve", resolution, State.class);
  }
}
