package io.signalbox.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.client.Approval.Decision;
import io.signalbox.client.RetryingTransport.Patience;
import io.signalbox.client.SignalboxException.Problem;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for a gateway in an application's tests, without a key or a network. It runs jobs,
 * tasks and actions in memory. It has no policies, models or gateway tools, and does not recognise
 * repeated actions. Only its own {@link #client} uses it.
 */
public class OfflineGateway {
  /** A call of an action. */
  public record Call(String action, JsonNode arguments) {}

  private static final HttpClient UNUSED = HttpClient.newHttpClient();
  private static final int MAX_FAILURES = 5;

  private final List<Call> calls = new ArrayList<>();
  private final List<String> undecided = new ArrayList<>();
  private final Map<String, Object> answers = new HashMap<>();

  /** The job or lease of each running action, by the ID of its call. */
  private final Map<String, String> runningCalls = new HashMap<>();

  private final Map<String, ObjectNode> tasks = new LinkedHashMap<>();
  private final Set<String> endedJobs = new HashSet<>();
  private volatile @Nullable Function<Call, Decision> approver;

  /** Returns a client to give to the application. */
  public final SignalboxClient client() {
    return new SignalboxClient(
        new RetryingTransport(
            UNUSED, "http://offline.invalid", "offline", Patience.DEFAULT, null, this),
        Map.of());
  }

  /** Sets the callback that approves, edits or rejects the actions that have approvers. */
  public final void decide(Function<Call, Decision> approver) {
    this.approver = approver;
  }

  /** Returns the actions that have run, with the arguments that they got. */
  public final synchronized List<Call> calls() {
    return List.copyOf(calls);
  }

  /**
   * Forgets everything. Throws if an action lacked a decision, which a framework may have hidden.
   */
  public final synchronized void verifyAndReset() {
    List<String> missed = List.copyOf(undecided);
    undecided.clear();
    calls.clear();
    answers.clear();
    runningCalls.clear();
    tasks.clear();
    endedJobs.clear();
    approver = null;
    if (!missed.isEmpty()) {
      throw new AssertionError(String.join("\n", missed));
    }
  }

  static IllegalStateException unsupported(String request) {
    return new IllegalStateException(
        request + " is not possible offline. Use a fake for it, or test with SignalboxExtension.");
  }

  final JsonNode answer(String method, URI address, JsonNode body) {
    String[] path = address.getRawPath().split("/", -1);
    if (path.length == 4 && !path[1].equals("v1")) {
      return json(Map.of("result", rpc(path[2], body)));
    }
    synchronized (this) {
      notifyAll();
      if (path[1].equals("jobs")) {
        return job(method, path[2]);
      }
      if (path[2].equals("task-claims")) {
        awaitChange(body.path("waitSeconds").asLong(), () -> findReady(body).isPresent());
        return json(findReady(body).map(it -> Map.of("task", lease(it))).orElse(Map.of()));
      }
      if (path[2].equals("task-leases")) {
        return report(path[3], body);
      }
      String name = address.getPath().substring("/v1/tasks/".length());
      return method.equals("PUT") ? start(name, body) : read(name, address.getQuery());
    }
  }

  private JsonNode job(String method, String name) {
    if (method.equals("DELETE")) {
      endedJobs.add(name);
    } else if (endedJobs.contains(name)) {
      throw refusal(409, "job_ended", "The job " + name + " has ended. Use another name.");
    }
    return json(Map.of("id", name + ".job"));
  }

  private JsonNode start(String name, JsonNode body) {
    ObjectNode work = json(body).retain("entryPoint", "input", "onBehalfOf", "concurrency");
    ObjectNode task = tasks.containsKey(name) ? tasks.get(name) : enqueue(name, work);
    if (!task.path("work").equals(work)) {
      throw refusal(
          409, "job_in_use", "The task " + name + " has another function, input, key or end user.");
    }
    return body.path("claim").asBoolean() && has(task, "ready") ? lease(task) : task.deepCopy();
  }

  private ObjectNode enqueue(String name, ObjectNode work) {
    String run = name + ".job";
    ObjectNode task =
        json(Map.of("name", name, "run", run, "status", "queued", "work", work)).setAll(work);
    tasks.put(name, task);
    String policy = work.at("/concurrency/policy").asText();
    for (ObjectNode other : aheadOf(task)) {
      if (policy.equals("skip")) {
        cancel(task, "It was skipped, because " + other.path("run").asText() + " has its key.");
      } else if (policy.equals("replace") && !hasEnded(other)) {
        cancel(other, "It was replaced by " + run + ".");
      }
    }
    advanceQueues();
    return task;
  }

  private static void cancel(ObjectNode task, String reason) {
    task.put("status", "cancelled").put("errorCode", "key_in_use").put("error", reason);
    task.putArray("waitingFor");
  }

  /**
   * Returns the earlier tasks with the same key that have not ended, or whose action still runs.
   */
  private List<ObjectNode> aheadOf(ObjectNode task) {
    JsonNode key = task.at("/concurrency/key");
    return tasks.values().stream()
        .takeWhile(it -> !it.path("name").equals(task.path("name")))
        .filter(it -> key.isTextual() && key.equals(it.at("/concurrency/key")))
        .filter(it -> !hasEnded(it) || runningCalls.containsValue(it.path("holder").asText()))
        .toList();
  }

  private void advanceQueues() {
    for (ObjectNode task : tasks.values()) {
      if (has(task, "queued")) {
        List<ObjectNode> ahead = aheadOf(task);
        var waits = task.putArray("waitingFor");
        if (ahead.isEmpty()) {
          task.put("status", "ready");
        } else {
          waits.addObject().put("kind", "queue").set("id", ahead.get(ahead.size() - 1).get("run"));
        }
      }
    }
    notifyAll();
  }

  private synchronized void requireNotReplaced(String lease) {
    if (tasks.values().stream()
        .anyMatch(it -> has(it, "cancelled") && it.path("holder").asText().equals(lease))) {
      throw refusal(409, "lease_lost", "The task was replaced.");
    }
  }

  private JsonNode read(String name, @Nullable String query) {
    ObjectNode task = tasks.get(name);
    if (task == null) {
      throw refusal(404, "run_not_found", "The task " + name + " has not been started.");
    }
    long seconds = query == null ? 0 : Long.parseLong(query.substring("wait=".length()));
    awaitChange(seconds, () -> hasEnded(task));
    return task.deepCopy();
  }

  private Optional<ObjectNode> findReady(JsonNode claim) {
    List<String> entryPoints =
        List.of(ClientJson.convert(claim.path("entryPoints"), String[].class));
    return tasks.values().stream()
        .filter(it -> has(it, "ready") && entryPoints.contains(it.path("entryPoint").asText()))
        .filter(it -> !claim.has("run") || claim.path("run").equals(it.path("run")))
        .findFirst();
  }

  private static JsonNode lease(ObjectNode task) {
    String id = UUID.randomUUID().toString();
    task.put("status", "leased").put("holder", id);
    return task.deepCopy().set("lease", json(Map.of("id", id, "path", "/leases/" + id)));
  }

  private JsonNode report(String lease, JsonNode body) {
    ObjectNode task =
        tasks.values().stream()
            .filter(it -> it.path("holder").asText().equals(lease))
            .findFirst()
            .orElseThrow(() -> refusal(409, "lease_lost", "The test of this task has ended."));
    if (hasEnded(task)) {
      return task.deepCopy();
    }
    switch (body.path("report").asText()) {
      case "running" -> {
        return has(task, "leased") ? task.deepCopy().put("lease", lease) : task.deepCopy();
      }
      case "returned" -> task.put("status", "completed").set("output", body.get("output"));
      case "failed" -> {
        int failures = task.path("failures").asInt() + 1;
        task.put("failures", failures).put("error", body.path("error").asText());
        boolean isFinal = failures >= MAX_FAILURES || body.path("permanent").asBoolean();
        task.put("status", isFinal ? "faulted" : "ready");
      }
      default -> task.put("status", "ready");
    }
    advanceQueues();
    return task.deepCopy();
  }

  private Object rpc(String jobOrLease, JsonNode request) {
    String id = request.path("id").asText();
    JsonNode params = request.path("params");
    String method = request.path("method").asText();
    if (method.equals("signalbox/declare") || method.equals(ActionInvocation.WITHDRAW)) {
      return Map.of();
    }
    if (method.equals(ActionInvocation.REPORT)) {
      record(id, params);
      return Map.of();
    }
    JsonNode action = params.path("_meta").path("io.signalbox/action");
    if (action.isMissingNode()) {
      throw unsupported("A request for the gateway's tools");
    }
    synchronized (this) {
      Object answer = answers.remove(id);
      if (answer != null) {
        return Map.of("_meta", answer);
      }
    }
    requireNotReplaced(jobOrLease);
    var call = new Call(params.path("name").asText(), params.path("arguments"));
    Decision decision = action.has("approval") ? ask(call) : Decision.approve("");
    if (!decision.decision().equals("approve")) {
      return Map.of(
          "_meta", failure("rejected", "An approver rejected the call.", decision.reason()));
    }
    JsonNode arguments = json(Objects.requireNonNullElse(decision.arguments(), call.arguments()));
    synchronized (this) {
      requireNotReplaced(jobOrLease);
      runningCalls.put(id, jobOrLease);
      calls.add(new Call(call.action(), arguments));
    }
    var order =
        Map.of("lease", id, "idempotencyKey", id, "leaseSeconds", 3600, "arguments", arguments);
    return Map.of("_meta", Map.of("io.signalbox/execute", order));
  }

  private synchronized void record(String id, JsonNode report) {
    if (report.has("result")) {
      answers.put(id, Map.of("io.signalbox/result", report.path("result")));
    } else if (report.has("error")) {
      answers.put(id, failure("failed", report.path("error").asText(), ""));
    } else if (report.has("unknown")) {
      answers.put(
          id,
          failure(
              "unknown",
              "The outcome is unknown, and a gateway would ask a person: "
                  + report.path("unknown").asText(),
              ""));
    }
    if (answers.containsKey(id)) {
      runningCalls.remove(id);
      advanceQueues();
    }
  }

  private Decision ask(Call call) {
    Function<Call, Decision> callback = approver;
    if (callback != null) {
      return callback.apply(call);
    }
    String message =
        "The protected function "
            + call.action()
            + " needs an approval. Call decide(...) in the test.";
    synchronized (this) {
      undecided.add(message);
    }
    throw new AssertionError(message);
  }

  private void awaitChange(long seconds, Supplier<Boolean> isDone) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    try {
      while (!isDone.get() && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      throw RetryingTransport.interrupted();
    }
  }

  private static Object failure(String kind, String message, String detail) {
    return Map.of(
        "io.signalbox/failure", Map.of("kind", kind, "message", message, "detail", detail));
  }

  private static boolean has(JsonNode task, String status) {
    return task.path("status").asText().equals(status);
  }

  private static boolean hasEnded(JsonNode task) {
    return TaskHandle.ENDED.contains(task.path("status").asText());
  }

  private static ObjectNode json(Object value) {
    return ClientJson.parse(ClientJson.write(value), ObjectNode.class);
  }

  private static SignalboxException refusal(int status, String code, String detail) {
    return SignalboxException.of(new Problem(status, code, detail));
  }
}
