package io.signalbox.client;

import static io.signalbox.client.RetryingTransport.encode;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.client.RetryingTransport.Backoff;
import io.signalbox.client.RetryingTransport.Phase;
import io.signalbox.client.SignalboxException.Problem;
import io.signalbox.client.SignalboxException.WaitingException;
import io.signalbox.client.SignalboxException.WorkFailedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A function that Signalbox has workers run until it returns. It holds no thread while it waits for
 * a person. The handle is immutable, and each option returns a copy.
 */
public final class TaskHandle<I, O> {
  /**
   * One piece of work at one moment.
   *
   * @param run the ID of its run
   * @param status for example queued, ready, leased, waiting, delayed or completed
   * @param error the reason for a fault, or for the latest failed attempt
   * @param errorCode the stable code of a fault, or key_in_use after a skip or a replacement
   */
  public record State(
      String name,
      String run,
      String status,
      List<RunHandle.Wait> waitingFor,
      @Nullable String error,
      @Nullable String errorCode) {}

  /** What a start does if another run has its concurrency key. */
  public enum ConcurrencyPolicy {
    QUEUE,
    SKIP,
    REPLACE
  }

  record Definition<I, O>(
      String entryPoint,
      Class<I> input,
      Class<O> output,
      JobHandle.ActionFunction<I, O> function) {}

  static final Set<String> ENDED = Set.of("completed", "faulted", "cancelled");
  private static final long MAX_POLL_SECONDS = 30;

  private final RetryingTransport transport;
  private final Definition<I, O> definition;
  private final List<String> actions;
  private final long leaseSeconds;

  /** Computes the optional fields of a start from its input. */
  private final Map<String, Function<I, ?>> fields;

  TaskHandle(
      RetryingTransport transport, Definition<I, O> definition, Map<String, String> endUser) {
    this(transport, definition, List.of(), 30, new HashMap<>());
    endUser.forEach((field, user) -> fields.put(field, input -> user));
  }

  private TaskHandle(
      RetryingTransport transport,
      Definition<I, O> definition,
      List<String> actions,
      long leaseSeconds,
      Map<String, Function<I, ?>> fields) {
    this.transport = transport;
    this.definition = definition;
    this.actions = actions;
    this.leaseSeconds = leaseSeconds;
    this.fields = fields;
  }

  /** Names the actions that a model may request, as {@link JobHandle#declareActions} does. */
  public TaskHandle<I, O> actions(String... names) {
    return new TaskHandle<>(transport, definition, List.of(names), leaseSeconds, fields);
  }

  /** Sets how long a process may be silent before its attempt fails. The default is 30 seconds. */
  public TaskHandle<I, O> lease(Duration lease) {
    if (lease.toSeconds() < 3 || lease.toSeconds() > 3600) {
      throw new IllegalArgumentException(
          "The lease " + lease + " must last from 3 seconds to 1 hour.");
    }
    return new TaskHandle<>(transport, definition, actions, lease.toSeconds(), fields);
  }

  /** Starts the work for an end user of your application. */
  public TaskHandle<I, O> onBehalfOf(String user) {
    return with("onBehalfOf", input -> user);
  }

  /** Names the user's request, which is then all that taint tracking trusts. */
  public TaskHandle<I, O> trustedRequest(Function<I, String> text) {
    return with("task", text);
  }

  /** Names the webhook channel that is told whenever the work is ready. */
  public TaskHandle<I, O> channel(String channel) {
    return with("channel", input -> channel);
  }

  /** Runs one piece of work at a time for each key, and queues the others. */
  public TaskHandle<I, O> concurrency(Function<I, String> key) {
    return concurrency(key, ConcurrencyPolicy.QUEUE);
  }

  /** Runs one piece of work at a time for each key. */
  public TaskHandle<I, O> concurrency(Function<I, String> key, ConcurrencyPolicy policy) {
    String name = policy.name().toLowerCase(Locale.ROOT);
    return with(
        "concurrency", input -> Map.of("key", requireKey(key.apply(input)), "policy", name));
  }

  private String requireKey(@Nullable String key) {
    if (key == null || key.isEmpty()) {
      throw new IllegalArgumentException(
          "The task "
              + entryPoint()
              + " got no concurrency key from its input. Return a text that is not empty.");
    }
    return key;
  }

  private TaskHandle<I, O> with(String field, Function<I, ?> value) {
    Map<String, Function<I, ?>> copy = new HashMap<>(fields);
    copy.put(field, value);
    return new TaskHandle<>(transport, definition, actions, leaseSeconds, copy);
  }

  /** Runs the work and lets it wait for ten seconds. */
  public O run(String name, I input) {
    return run(name, input, Duration.ofSeconds(10));
  }

  /**
   * Starts the named work and runs it on this thread, unless another process has it. Finished work
   * returns its stored result. An exception of the function is thrown here, and a worker tries
   * again unless it is the recorded outcome of a protected function.
   *
   * @param wait how long to wait for a person, for the concurrency key or for another process
   * @throws WaitingException if the work has not ended
   * @throws WorkFailedException if it has faulted or was cancelled. Its code is key_in_use after a
   *     skip or a replacement.
   */
  public O run(String name, I input, Duration wait) {
    if (transport.replay() != null) {
      return replay(name, input);
    }
    String process = UUID.randomUUID().toString();
    long started = System.nanoTime();
    Supplier<Duration> left = () -> wait.minusNanos(System.nanoTime() - started);
    JsonNode task = put(name, input, true, process);
    // A test may have no worker, so its queued task runs here.
    while (transport.offline() != null
        && task.path("status").asText().equals("queued")
        && !left.get().isNegative()) {
      RetryingTransport.pause(10);
      task = put(name, input, true, process);
    }
    if (!task.has("lease")) {
      return await(name, task, left.get());
    }
    long leaveAfterSeconds =
        Math.max(1, Math.min(wait.toSeconds(), Duration.ofDays(1).toSeconds()));
    var outcome = new LeasedAttempt(transport, this, task, process, leaveAfterSeconds).execute();
    Throwable failure = outcome.failure();
    if (failure != null) {
      throw unchecked(failure);
    }
    JsonNode reported = outcome.task();
    return resultOf(reported == null ? get(name, "", Phase.ORDINARY) : reported);
  }

  /** Starts the named work for a worker, or returns its state if it exists. */
  public State start(String name, I input) {
    return ClientJson.convert(put(name, input, false, UUID.randomUUID().toString()), State.class);
  }

  /** Waits for the result without running the function. It throws as {@link #run} does. */
  public O result(String name, Duration wait) {
    return await(name, get(name, "", Phase.OPENING), wait);
  }

  private O replay(String name, I input) {
    JobHandle job = new JobHandle(transport, name, Map.of());
    try {
      return ClientJson.convert(
          invoke(job, ClientJson.convert(input, JsonNode.class)), definition.output());
    } catch (Exception e) {
      throw unchecked(e);
    }
  }

  private JsonNode put(String name, I input, boolean claim, String process) {
    ObjectNode body = ClientJson.convert(Map.of("entryPoint", entryPoint()), ObjectNode.class);
    body.put("claim", claim).put("leaseSeconds", leaseSeconds);
    body.set("input", ClientJson.convert(input, JsonNode.class));
    fields.forEach(
        (field, value) -> body.set(field, ClientJson.convert(value.apply(input), JsonNode.class)));
    String path = "/v1/tasks/" + encode(name);
    transport.refuseInReplay("PUT", path);
    var backoff = new Backoff(transport, Phase.OPENING, () -> {});
    return transport.exchange(
        "PUT", transport.url() + path, body, Map.of("Signalbox-Process", process), backoff);
  }

  private JsonNode get(String name, String query, Phase phase) {
    String address = transport.url() + "/v1/tasks/" + encode(name) + query;
    return transport.exchange(
        "GET", address, null, Map.of(), new Backoff(transport, phase, () -> {}));
  }

  private O await(String name, JsonNode first, Duration wait) {
    long started = System.nanoTime();
    JsonNode task = first;
    while (!ENDED.contains(task.path("status").asText())) {
      Duration left = wait.minusNanos(System.nanoTime() - started);
      if (left.isNegative() || left.isZero()) {
        break;
      }
      long seconds = Math.min(left.toSeconds(), MAX_POLL_SECONDS - 1) + 1;
      task = get(name, "?wait=" + seconds, Phase.WAITING);
    }
    return resultOf(task);
  }

  private O resultOf(JsonNode task) {
    State state = ClientJson.convert(task, State.class);
    if (state.status().equals("completed")) {
      return ClientJson.convert(task.get("output"), definition.output());
    }
    if (!ENDED.contains(state.status())) {
      throw new WaitingException(state);
    }
    String reason = state.error() == null ? "" : " " + state.error();
    String detail =
        "The task \"%s\" has ended as %s.%s For details, run: signalbox runs why %s"
            .formatted(state.name(), state.status(), reason, state.run());
    throw new WorkFailedException(new Problem(502, state.errorCode(), detail));
  }

  private static RuntimeException unchecked(Throwable failure) {
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure instanceof RuntimeException exception) {
      return exception;
    }
    var wrapper =
        new WorkFailedException(
            new Problem(502, null, "The task's function has thrown " + failure));
    wrapper.initCause(failure);
    return wrapper;
  }

  /** Calls the function in a job. Every attempt gets its input from JSON, so all see the same. */
  JsonNode invoke(JobHandle job, @Nullable JsonNode input) throws Exception {
    JobHandle outer = JobHandle.bind(job);
    // An action that runs a task must not lend its key to the task's own actions.
    ActionInvocation outerAction = ActionInvocation.RUNNING.get();
    ActionInvocation.RUNNING.remove();
    try {
      if (!actions.isEmpty()) {
        job.declareActions(actions.toArray(String[]::new));
      }
      O output = definition.function().apply(ClientJson.convert(input, definition.input()));
      return ClientJson.convert(output, JsonNode.class);
    } finally {
      ActionInvocation.RUNNING.set(outerAction);
      JobHandle.bind(outer);
    }
  }

  String entryPoint() {
    return definition.entryPoint();
  }

  long leaseSeconds() {
    return leaseSeconds;
  }
}
