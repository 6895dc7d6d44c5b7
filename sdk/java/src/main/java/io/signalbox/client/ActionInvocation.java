package io.signalbox.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.client.RetryingTransport.Phase;
import io.signalbox.client.SignalboxException.ActionRejectedException;
import io.signalbox.client.SignalboxException.InvalidRequestException;
import io.signalbox.client.SignalboxException.Problem;
import io.signalbox.client.SignalboxException.WorkFailedException;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One call of an action. It keeps its request id and its unsent report, so it can be continued
 * after an outage without a second effect. Only one thread may use it at a time.
 */
final class ActionInvocation {
  private static final String UNRECORDED =
      "The function returned, so a retry would run it again. Only its result could not be recorded. ";

  /** The call whose function this thread is running. */
  static final ThreadLocal<ActionInvocation> RUNNING = new ThreadLocal<>();

  private static final System.Logger LOG = System.getLogger(ActionInvocation.class.getName());
  static final String REPORT = "signalbox/report";
  static final String WITHDRAW = "signalbox/withdraw";

  final JsonNode params;
  private final JobHandle job;
  private volatile String id = UUID.randomUUID().toString();
  private @Nullable ObjectNode report;
  private String idempotencyKey = "";
  private String announced = "";
  private int innerCalls;

  ActionInvocation(JobHandle job, JsonNode params) {
    this.job = job;
    this.params = params;
  }

  String idempotencyKey() {
    return idempotencyKey;
  }

  /**
   * A restart skips the calls inside a finished action, so later equal ones must not match them.
   */
  String nextInnerKey() {
    return idempotencyKey + "/" + innerCalls++;
  }

  /**
   * Executes the function whenever the gateway says so, and returns the final answer's metadata.
   */
  JsonNode complete(ActionOptions options, JobHandle.ActionFunction<JsonNode, ?> function) {
    sendReport();
    // The requests are protected too, because an answer may hand over the call. Meanwhile the SDK
    // interrupts no thread, so an interruption is the application's.
    job.beginCall();
    try {
      for (Phase phase = Phase.ORDINARY; ; phase = Phase.WAITING) {
        JsonNode answer = job.rpc(id, "tools/call", params, phase).path("_meta");
        if (answer.has("io.signalbox/execute")) {
          execute(answer.path("io.signalbox/execute"), options, function);
          sendReport();
        } else if (answer.has("io.signalbox/pending")) {
          announce(answer.path("io.signalbox/pending"));
          job.renewLease();
        } else {
          return answer;
        }
      }
    } catch (LeasedAttempt.EndedError e) {
      sendReport();
      withdrawIfInterrupted();
      throw e;
    } catch (CancellationException e) {
      withdrawIfInterrupted();
      throw e;
    } finally {
      job.endCall();
    }
  }

  private void withdrawIfInterrupted() {
    if (report != null || !job.canWithdraw() || !Thread.interrupted()) {
      return;
    }
    try {
      JsonNode answer = job.rpc(id, WITHDRAW, params, Phase.ORDINARY);
      while (answer.path("pending").asBoolean()) {
        RetryingTransport.pause(200);
        answer = job.rpc(id, WITHDRAW, params, Phase.ORDINARY);
      }
      if (answer.path("withdrawn").asBoolean()) {
        id = UUID.randomUUID().toString(); // The next equal call is a new one.
        announced = "";
      }
    } catch (SignalboxException e) {
      // A call that stays open keeps the task from completing.
      LOG.log(Level.WARNING, "A cancelled call of " + job.run().id() + " was not withdrawn.", e);
    } finally {
      Thread.currentThread().interrupt();
    }
  }

  private void sendReport() {
    if (report != null) {
      send(report);
      report = null;
    }
  }

  private void announce(JsonNode pending) {
    String wait = pending.path("kind").asText();
    if (Set.of("approval", "outcome").contains(wait) && !wait.equals(announced)) {
      announced = wait;
      LOG.log(
          Level.INFO,
          params.path("name").asText()
              + " waits for a person: signalbox runs why "
              + job.run().id()
              + (wait.equals("outcome") ? resolution(pending.path("id").asText()) : ""));
    }
  }

  private String resolution(String call) {
    String command = "signalbox runs resolve %s %s --call %s --reason \"I checked it.\"";
    return "\nIt may have taken effect. If it did, put its result in place of JSON: "
        + command.formatted(job.run().id(), "succeeded --result JSON", call)
        + "\nThe result cannot be added later, so omit it only if the function returns nothing."
        + "\nIf it did not: "
        + command.formatted(job.run().id(), "retry", call);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // A renewal handles its own failure.
  private void execute(
      JsonNode order, ActionOptions options, JobHandle.ActionFunction<JsonNode, ?> function) {
    Map<String, JsonNode> lease = Map.of("lease", order.path("lease"));
    ObjectNode outcome = ClientJson.convert(lease, ObjectNode.class);
    report = outcome.deepCopy().put("unknown", "The function ended with an Error.");
    long millis = order.path("leaseSeconds").asLong() * 1000 / 3;
    var renewals = Executors.newSingleThreadScheduledExecutor();
    renewals.scheduleWithFixedDelay(() -> renew(lease), millis, millis, TimeUnit.MILLISECONDS);
    ActionInvocation outer = RUNNING.get();
    idempotencyKey = order.path("idempotencyKey").asText();
    innerCalls = 0;
    RUNNING.set(this);
    boolean hasReturned = false;
    try {
      Object result = function.apply(order.path("arguments"));
      hasReturned = true;
      outcome.set("result", ClientJson.convert(result, JsonNode.class));
    } catch (ArgumentConverter.UnfitEditException e) {
      outcome.put("error", e.getMessage());
    } catch (Exception e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      if (!hasReturned && options.cleanFailures.stream().anyMatch(it -> it.isInstance(e))) {
        outcome.put("error", e.getMessage() == null ? e.toString() : e.getMessage());
      } else {
        LOG.log(Level.WARNING, "The outcome of the call " + idempotencyKey + " is unknown.", e);
        outcome.put("unknown", (hasReturned ? UNRECORDED : "") + e);
      }
    } finally {
      RUNNING.set(outer);
      renewals.shutdownNow();
    }
    report = outcome;
  }

  private void renew(Object lease) {
    try {
      job.rpc(id, REPORT, lease, Phase.ORDINARY);
    } catch (SignalboxException e) {
      LOG.log(Level.DEBUG, "A lease was not renewed. A late report still settles the call.", e);
    }
  }

  private void send(ObjectNode outcome) {
    try {
      while (job.rpc(id, REPORT, outcome, Phase.WAITING).path("pending").asBoolean()) {
        RetryingTransport.pause(200);
      }
    } catch (SignalboxException e) {
      if (e instanceof InvalidRequestException && outcome.has("result")) {
        String reason = UNRECORDED + "The result was refused: " + e.getMessage();
        send(outcome.retain("lease").put("unknown", reason));
      } else if (!e.code().equals("wait_ended")) {
        throw e;
      }
    }
  }

  /** Returns the result in a final answer, or throws its failure. */
  static JsonNode resultOf(JsonNode answer) {
    if (answer.has("io.signalbox/withheld")) {
      throw new WorkFailedException(
          new Problem(502, "result_withheld", "The call was made, but its result cannot be shown."),
          true);
    }
    JsonNode failure = answer.get("io.signalbox/failure");
    if (failure == null) {
      return answer.required("io.signalbox/result");
    }
    String code = failure.path("code").textValue();
    String message = failure.path("message").asText();
    if (failure.path("kind").asText().equals("cancelled")) {
      throw new CancellationException(message); // The earlier attempt got the same exception.
    }
    throw Set.of("rejected", "denied").contains(failure.path("kind").asText())
        ? new ActionRejectedException(
            new Problem(403, code, message), failure.path("detail").asText())
        : new WorkFailedException(new Problem(502, code, message), true);
  }
}
