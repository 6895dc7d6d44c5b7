package io.signalbox.client;

import static io.signalbox.client.RetryingTransport.encode;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.client.RetryingTransport.Backoff;
import io.signalbox.client.RetryingTransport.Phase;
import io.signalbox.client.SignalboxException.ConflictException;
import io.signalbox.client.SignalboxException.Problem;
import io.signalbox.client.SignalboxException.WorkFailedException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One start of a job's work. If the work starts again, its completed calls are answered from the
 * journal. The handle is not closeable, because a job whose work throws must stay open.
 */
public final class JobHandle {
  /** A tool that the job may call, with the JSON Schema of its arguments. */
  public record Tool(String name, @Nullable String description, JsonNode inputSchema) {}

  /**
   * The result of a call.
   *
   * @param text the tool's own text
   * @param code the error code of a failed call
   * @param notes the gateway's remarks, for example that an approver has changed the arguments
   */
  public record Result(String text, boolean failed, @Nullable String code, List<String> notes) {
    /** Parses the text as JSON. Throws a {@link WorkFailedException} if the call has failed. */
    public <T> T as(Class<T> type) {
      if (failed) {
        throw new WorkFailedException(new Problem(502, code, text));
      }
      return ClientJson.parse(text, type);
    }
  }

  /** The code of a task or an action. An action gets its arguments as an approver has left them. */
  @FunctionalInterface
  public interface ActionFunction<A, R> {
    @Nullable R apply(A arguments) throws Exception;
  }

  /** Ends a registration. */
  public interface Registration extends AutoCloseable {
    @Override
    void close();
  }

  private static final ThreadLocal<JobHandle> CURRENT = new ThreadLocal<>();

  /** The start of each note, by the field of {@code _meta} that announces it. */
  private static final Map<String, String> NOTES =
      Map.of(
          "io.signalbox/editedArguments", "An approver changed the arguments of this call to: ",
          "io.signalbox/mayRepeat", "This call was made, and an equal call was made earlier",
          "io.signalbox/repeated", "This call was not made again.");

  private static final int INTERNAL_ERROR = -32603;

  private final RetryingTransport transport;
  private final String url;
  private final String process;
  private final @Nullable LeasedAttempt attempt;
  private final RunHandle run;
  private final Object opening;
  private volatile List<String> declared = List.of();

  /** The actions that ended without an answer. The next equal call continues one. */
  private final List<ActionInvocation> unfinished = new CopyOnWriteArrayList<>();

  JobHandle(RetryingTransport transport, String name, Object opening) {
    this.transport = transport;
    this.opening = opening;
    process = UUID.randomUUID().toString();
    attempt = null;
    String replay = transport.replay();
    url = replay == null ? transport.url() + "/jobs/" + encode(name) : replay;
    var backoff = new Backoff(transport);
    JsonNode opened =
        replay == null
            ? send("PUT", url + "?ending=explicit", opening, backoff)
            : send("GET", url, null, backoff);
    if (replay != null && !opened.at("/replay/of").isTextual()) {
      String detail = "The gateway did not confirm that " + url + " is a replay. Upgrade it.";
      throw new ConflictException(new Problem(409, "replay_not_confirmed", detail));
    }
    run = new RunHandle(transport, opened.path("id").asText());
  }

  /** Attaches to the lease of a task's attempt. */
  JobHandle(RetryingTransport transport, LeasedAttempt attempt, JsonNode task, String process) {
    this.transport = transport;
    this.attempt = attempt;
    this.process = process;
    opening = Map.of();
    url = transport.url() + task.at("/lease/path").asText();
    run = new RunHandle(transport, task.path("run").asText());
  }

  /** Returns the job of this thread, which a task, {@link #within} or {@link #carry} has set. */
  public static JobHandle current() {
    JobHandle job = CURRENT.get();
    if (job == null) {
      throw new IllegalStateException(
          "The thread \""
              + Thread.currentThread().getName()
              + "\" has no current job. Run this code in a task or in job.within(...), and give other threads the job with JobHandle.carry.");
    }
    return job;
  }

  /** Runs code on this thread with this job as the current one. It does not end the job. */
  public <T> T within(Supplier<T> code) {
    JobHandle outer = bind(this);
    try {
      return code.get();
    } finally {
      bind(outer);
    }
  }

  /** Returns code that runs with the caller's current job, or without one, on any thread. */
  public static Runnable carry(Runnable code) {
    JobHandle job = CURRENT.get();
    return () -> {
      JobHandle outer = bind(job);
      try {
        code.run();
      } finally {
        bind(outer);
      }
    };
  }

  /** Returns an executor that gives each piece of work the current job of its submitter. */
  public static Executor carrying(Executor executor) {
    return code -> executor.execute(carry(code));
  }

  /** Sets the current job, and returns the previous one. */
  static @Nullable JobHandle bind(@Nullable JobHandle job) {
    JobHandle outer = CURRENT.get();
    if (job == null) {
      CURRENT.remove();
    } else {
      CURRENT.set(job);
    }
    return outer;
  }

  /** Returns the base URL for an OpenAI client. */
  public String modelUrl() {
    return url + "/v1";
  }

  /**
   * Returns this job's address for a request of a shared model client, whose path has {@code /v1/}.
   * In an attempt that has ended, it unwinds the task instead.
   */
  public String modelUrl(URI request) {
    checkAttempt();
    if (transport.offline() != null) {
      throw OfflineGateway.unsupported("A model request");
    }
    String path = request.getRawPath();
    int start = path.indexOf("/v1/");
    if (start < 0) {
      throw new IllegalArgumentException(
          "The path " + path + " lacks /v1/. End the model's base URL with /v1.");
    }
    String query = request.getRawQuery();
    return url + path.substring(start) + (query == null ? "" : "?" + query);
  }

  /**
   * Cancels a request of your own client if the task's attempt ends before the result is closed.
   */
  public Registration cancelOnLeave(Runnable cancel) {
    return attempt == null ? () -> {} : attempt.register(cancel);
  }

  void checkAttempt() {
    if (attempt != null) {
      attempt.check();
    }
  }

  /** A job keeps a cancelled call for its next start, and so does a task that is leaving. */
  boolean canWithdraw() {
    return attempt != null && !attempt.isLeaving();
  }

  void beginCall() {
    if (attempt != null) {
      attempt.beginCall();
    }
  }

  void endCall() {
    if (attempt != null) {
      attempt.endCall();
    }
  }

  /** Lets the gateway decide whether a waiting task leaves, and unwinds the task if it does. */
  void renewLease() {
    if (attempt != null) {
      attempt.check();
      attempt.renew();
      attempt.check();
    }
  }

  /** Returns the address for an MCP client. */
  public String mcpUrl() {
    return url + "/mcp";
  }

  /** Returns the headers for both clients, which hold the key and identify this start. */
  public Map<String, String> headers() {
    return Map.of("Authorization", "Bearer " + transport.key(), "Signalbox-Process", process);
  }

  /** Returns the run that records the job. */
  public RunHandle run() {
    return run;
  }

  public List<Tool> tools() {
    return List.of(ClientJson.convert(rpc("tools/list", Map.of()).path("tools"), Tool[].class));
  }

  /**
   * Calls a tool and waits for its result, also through an approval. The key names this step of the
   * job: an equal call with the same key gets the first result, in this process or a later one. A
   * call with other arguments under that key asks a person.
   */
  public Result call(String key, String tool, Object arguments) {
    var params =
        Map.of("name", tool, "arguments", arguments, "_meta", Map.of("io.signalbox/key", key));
    String id = UUID.randomUUID().toString();
    JsonNode result = rpc(id, "tools/call", params, Phase.ORDINARY);
    while (result.path("_meta").has("io.signalbox/pending")) {
      renewLease();
      result = rpc(id, "tools/call", params, Phase.WAITING); // The gateway holds each request.
    }
    List<String> texts = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (String block : result.path("content").findValuesAsText("text")) {
      for (String line : block.split("\n", -1)) {
        (isNote(line, result.path("_meta")) ? notes : texts).add(line);
      }
    }
    String code = result.path("_meta").path("io.signalbox/code").textValue();
    return new Result(
        String.join("\n", texts), result.path("isError").asBoolean(), code, List.copyOf(notes));
  }

  /**
   * Names all functions that a model may request and that run as actions, so that a rule asks once.
   */
  public JobHandle declareActions(String... names) {
    rpc("signalbox/declare", Map.of("actions", names));
    declared = List.of(names);
    return this;
  }

  /** Runs a protected function with the default options. */
  public <A, R> R action(String name, A arguments, Class<R> type, ActionFunction<A, R> function) {
    return action(name, arguments, type, ActionOptions.DEFAULT, function);
  }

  /**
   * Runs a function on this thread once the gateway permits it, and records its result. After a
   * restart, a finished call returns that result, and an interrupted one waits for a person.
   *
   * @param arguments a record or a map
   * @throws SignalboxException.ActionRejectedException if a person or a rule refuses the call
   */
  public <A, R> R action(
      String name,
      A arguments,
      Class<R> type,
      ActionOptions options,
      ActionFunction<A, R> function) {
    JsonNode requested = ArgumentConverter.toJson(arguments);
    ObjectNode params =
        ClientJson.convert(Map.of("name", name, "arguments", requested), ObjectNode.class);
    ActionInvocation outer = ActionInvocation.RUNNING.get();
    String key = options.key == null && outer != null ? outer.nextInnerKey() : options.key;
    params
        .putObject("_meta")
        .put("io.signalbox/key", key)
        .put("io.signalbox/stableId", true)
        .set("io.signalbox/action", options.description);
    ActionInvocation call = continueOrBegin(params);
    JsonNode answer;
    try {
      answer =
          call.complete(
              options, it -> function.apply(ArgumentConverter.restore(arguments, requested, it)));
    } catch (RuntimeException | Error e) {
      unfinished.add(call);
      throw e;
    }
    return ClientJson.convert(ActionInvocation.resultOf(answer), type);
  }

  private ActionInvocation continueOrBegin(JsonNode params) {
    for (ActionInvocation call : List.copyOf(unfinished)) {
      if (call.params.equals(params) && unfinished.remove(call)) {
        return call;
      }
    }
    return new ActionInvocation(this, params);
  }

  /** Returns the key of the action that this thread runs. Every attempt of a call has the same. */
  public String idempotencyKey() {
    ActionInvocation call = ActionInvocation.RUNNING.get();
    if (call == null) {
      throw new IllegalStateException(
          "idempotencyKey() works only on the thread of a protected function.");
    }
    return call.idempotencyKey();
  }

  private static boolean isNote(String line, JsonNode meta) {
    return NOTES.entrySet().stream()
        .anyMatch(it -> meta.has(it.getKey()) && line.startsWith(it.getValue()));
  }

  /**
   * Says that the work only pauses, so that the job can complete by idling. A job that is neither
   * ended nor kept open counts as unfinished after its idle time.
   */
  public void keepOpen() {
    if (transport.replay() == null && attempt == null) {
      ObjectNode body = ClientJson.convert(opening, ObjectNode.class).deepCopy();
      declared.forEach(it -> body.withArray("/actions").add(it));
      send("PUT", url + "?ending=idle", body, new Backoff(transport));
    }
  }

  /** Ends the job, whose name cannot be used again. It does not end a replay or a task. */
  public void end() {
    if (transport.replay() == null && attempt == null) {
      send("DELETE", url, null, new Backoff(transport));
    }
  }

  private JsonNode rpc(String method, Object params) {
    return rpc(UUID.randomUUID().toString(), method, params, Phase.ORDINARY);
  }

  JsonNode rpc(String id, String method, Object params, Phase phase) {
    // An action must report its outcome or its cancellation, even if its function has returned.
    boolean isOwed = Set.of(ActionInvocation.REPORT, ActionInvocation.WITHDRAW).contains(method);
    Runnable check = isOwed ? () -> {} : this::checkAttempt;
    check.run();
    var backoff = new Backoff(transport, phase, check);
    while (true) {
      try {
        return rpcOnce(id, method, params, backoff);
      } catch (SignalboxException e) {
        if (attempt != null && e.code().equals("lease_lost")) {
          attempt.loseLease();
          check.run();
        }
        if (e.problem().status() != 500
            || !Set.of("unavailable", "overloaded").contains(e.code())) {
          throw e;
        }
        backoff.pauseOrThrow(0, e);
      }
    }
  }

  private JsonNode rpcOnce(String id, String method, Object params, Backoff backoff) {
    var request = Map.of("jsonrpc", "2.0", "id", id, "method", method, "params", params);
    JsonNode reply = send("POST", mcpUrl(), request, backoff);
    if (reply.has("error")) {
      int status = reply.at("/error/code").asInt() == INTERNAL_ERROR ? 500 : 400;
      String code = reply.at("/error/data/code").textValue();
      throw SignalboxException.of(new Problem(status, code, reply.at("/error/message").asText()));
    }
    return reply.path("result");
  }

  private JsonNode send(String method, String address, @Nullable Object body, Backoff backoff) {
    Map<String, String> headers =
        attempt == null
            ? Map.of("Signalbox-Process", process)
            : Map.of("Signalbox-Process", process, "Signalbox-Hold", "1");
    return transport.exchange(method, address, body, headers, backoff);
  }
}
