package io.signalbox.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.client.RetryingTransport.Backoff;
import io.signalbox.client.RetryingTransport.Phase;
import io.signalbox.client.SignalboxException.ActionRejectedException;
import io.signalbox.client.SignalboxException.InvalidRequestException;
import io.signalbox.client.SignalboxException.WorkFailedException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task's function once under a lease. When the attempt ends early, later calls throw an
 * {@link EndedError} and the function's thread is interrupted, but never while an action runs.
 */
final class LeasedAttempt {
  /** Unwinds the function. Frameworks retry exceptions, so this is an error. */
  static final class EndedError extends Error {
    private static final long serialVersionUID = 1;

    EndedError() {
      super(
          "This attempt of the task has ended, and a later one continues it. Do not catch this error.");
    }
  }

  private static final System.Logger LOG = System.getLogger(LeasedAttempt.class.getName());
  private static final int MAX_ERROR_LENGTH = 2000;

  /** A chain of causes can be a cycle. */
  private static final int MAX_CAUSES = 100;

  private final RetryingTransport transport;
  private final TaskHandle<?, ?> task;
  private final JsonNode claimed;
  private final String process;
  private final long leaveAfterSeconds;

  // The monitor guards these fields.
  private final List<Runnable> cancellations = new ArrayList<>();
  private @Nullable Thread thread;
  private boolean hasInterrupted;
  private boolean isStopping;
  private boolean hasFunctionEnded;
  private boolean isLeaseLost;
  private int openCalls;

  LeasedAttempt(
      RetryingTransport transport,
      TaskHandle<?, ?> task,
      JsonNode claimed,
      String process,
      long leaveAfterSeconds) {
    this.transport = transport;
    this.task = task;
    this.claimed = claimed;
    this.process = process;
    this.leaveAfterSeconds = leaveAfterSeconds;
  }

  /** The task as the gateway has answered the last report, and what the function has thrown. */
  record Outcome(@Nullable JsonNode task, @Nullable Throwable failure) {}

  /** Runs the function on this thread and reports its end. Throws only if that report fails. */
  @SuppressWarnings("FutureReturnValueIgnored") // A renewal handles its own failure.
  Outcome execute() {
    long millis = task.leaseSeconds() * 1000 / 3;
    var renewals =
        Executors.newSingleThreadScheduledExecutor(code -> daemon("signalbox-lease", code));
    renewals.scheduleWithFixedDelay(this::renew, millis, millis, TimeUnit.MILLISECONDS);
    JsonNode output = null;
    Throwable failure = null;
    try {
      synchronized (this) {
        check();
        thread = Thread.currentThread();
      }
      output = task.invoke(new JobHandle(transport, this, claimed, process), claimed.get("input"));
    } catch (Exception | Error e) {
      failure = e;
    }
    boolean wasStopped;
    boolean keepInterrupt;
    synchronized (this) {
      thread = null;
      keepInterrupt =
          (Thread.interrupted() || failure instanceof InterruptedException) && !hasInterrupted;
      wasStopped = isStopping;
      hasFunctionEnded = !wasStopped;
    }
    try {
      stop();
      keepInterrupt |= awaitCalls();
      renewals.shutdownNow();
      return finish(wasStopped, output, failure);
    } finally {
      renewals.shutdownNow();
      loseLease();
      if (keepInterrupt) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Runs the attempt for a worker or a webhook, which have no caller to throw a failure to. */
  void executeAndLog() {
    Throwable failure = execute().failure();
    if (failure != null) {
      LOG.log(
          Level.WARNING, "An attempt of " + claimed.path("run").asText() + " has failed.", failure);
    }
  }

  private Outcome finish(
      boolean wasStopped, @Nullable JsonNode output, @Nullable Throwable failure) {
    if (isLeaseLost()) {
      return new Outcome(null, null);
    }
    if (wasStopped) {
      return new Outcome(send(report("stopped"), Phase.BRIEF), null);
    }
    if (failure != null) {
      return fail(failure);
    }
    try {
      return new Outcome(send(report("returned").set("output", output), Phase.WAITING), null);
    } catch (InvalidRequestException refusedOutput) {
      return fail(refusedOutput);
    }
  }

  private Outcome fail(Throwable failure) {
    Optional<Throwable> recorded = findRecorded(failure);
    Throwable named = recorded.orElse(failure);
    String text = named.toString();
    if (named instanceof ActionRejectedException refusal && !text.contains(refusal.detail())) {
      text += " " + refusal.detail();
    }
    String error = text.substring(0, Math.min(text.length(), MAX_ERROR_LENGTH));
    ObjectNode failed = report("failed").put("error", error).put("permanent", recorded.isPresent());
    try {
      return new Outcome(send(failed, Phase.ORDINARY), failure);
    } catch (SignalboxException e) {
      failure.addSuppressed(e); // The lease expires, which also fails the attempt.
      return new Outcome(null, failure);
    }
  }

  /** Finds a call's recorded outcome, which every attempt would get again, among the causes. */
  private static Optional<Throwable> findRecorded(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .filter(
            it ->
                it instanceof ActionRejectedException
                    || (it instanceof WorkFailedException failed && failed.isOfAction))
        .findFirst();
  }

  /** Waits for the actions of other threads, and returns whether this thread was interrupted. */
  private synchronized boolean awaitCalls() {
    try {
      while (openCalls > 0) {
        wait();
      }
      return false;
    } catch (InterruptedException e) {
      return true;
    }
  }

  /** Renews the lease, or learns that it has ended. */
  void renew() {
    ObjectNode running =
        report("running")
            .put("leaseSeconds", task.leaseSeconds())
            .put("leaveAfterSeconds", leaveAfterSeconds);
    try {
      if (!send(running, Phase.WAITING).has("lease")) {
        loseLease();
      }
    } catch (SignalboxException e) {
      if (!e.code().equals("lease_lost")) {
        LOG.log(
            Level.WARNING, "The lease of " + claimed.path("run").asText() + " was not renewed.", e);
      }
      loseLease();
    }
  }

  private static ObjectNode report(String kind) {
    return ClientJson.convert(Map.of("report", kind), ObjectNode.class);
  }

  private JsonNode send(JsonNode report, Phase phase) {
    String address =
        transport.url()
            + "/v1/task-leases/"
            + RetryingTransport.encode(claimed.at("/lease/id").asText());
    var backoff = new Backoff(transport, phase, () -> {});
    return transport.exchange(
        "POST", address, report, Map.of("Signalbox-Process", process), backoff);
  }

  /**
   * Throws if the attempt has ended. While it only stops, a running action may still make calls.
   */
  synchronized void check() {
    if (isLeaseLost || (isStopping && ActionInvocation.RUNNING.get() == null)) {
      throw new EndedError();
    }
  }

  synchronized void beginCall() {
    check();
    openCalls++;
  }

  synchronized void endCall() {
    openCalls--;
    notifyAll();
    unwind();
  }

  synchronized JobHandle.Registration register(Runnable cancel) {
    check();
    cancellations.add(cancel);
    return () -> {
      synchronized (this) {
        cancellations.remove(cancel);
      }
    };
  }

  /** Ends the attempt as soon as its running actions have reported. */
  synchronized void stop() {
    isStopping = true;
    unwind();
  }

  synchronized void loseLease() {
    isLeaseLost = true;
    unwind();
  }

  /** Returns whether the attempt ends for another reason than the end of its function. */
  synchronized boolean isLeaving() {
    return isLeaseLost || (isStopping && !hasFunctionEnded);
  }

  private synchronized boolean isLeaseLost() {
    return isLeaseLost;
  }

  private void unwind() {
    if (!isLeaseLost && !(isStopping && openCalls == 0)) {
      return;
    }
    // A cancellation runs the application's callbacks, which must not hold the monitor.
    cancellations.forEach(it -> daemon("signalbox-cancel", it).start());
    cancellations.clear();
    if (openCalls == 0 && thread != null && !hasInterrupted) {
      hasInterrupted = true;
      thread.interrupt();
    }
  }

  static Thread daemon(String name, Runnable code) {
    Thread daemon = new Thread(code, name);
    daemon.setDaemon(true);
    return daemon;
  }
}
