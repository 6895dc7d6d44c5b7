package io.signalbox.evaluation;

import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.evaluation.store.EvaluationStore;
import io.signalbox.evaluation.store.Trial;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the trials of evaluations on this node. It renews an evaluation's lease while it works, and
 * stops when the evaluation is cancelled, its caller loses access, or the node shuts down. The
 * results so far stay, and the evaluation is then reported as interrupted.
 */
final class EvaluationDriver {
  private static final Logger LOG = LoggerFactory.getLogger(EvaluationDriver.class);
  private static final Duration LEASE = Duration.ofSeconds(30);
  private static final Duration HEARTBEAT = Duration.ofSeconds(2);
  private static final int MAX_ATTEMPTS = 3;
  private static final int MAX_PER_TENANT = 16;
  private static final String STOPPING = "The node that ran it was stopped.";

  private final ActorSystem<?> system;
  private final EvaluationStore store;
  private final Predicate<ApiCall> hasAccess;
  private final Map<String, Execution> active = new ConcurrentHashMap<>();

  /** One evaluation that this node works on. */
  private record Execution(
      ApiCall call,
      String id,
      EvaluationStore.Lease lease,
      Queue<Integer> open,
      AtomicBoolean isStopped) {}

  /**
   * The predicate says whether the credential of a request still has the permissions that it had.
   */
  EvaluationDriver(ActorSystem<?> system, EvaluationStore store, Predicate<ApiCall> hasAccess) {
    this.system = system;
    this.store = store;
    this.hasAccess = hasAccess;
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind(),
            "interrupt-evaluations",
            () ->
                Blocking.runOnVirtualThread(
                    () -> {
                      active.values().forEach(it -> interrupt(it, STOPPING));
                      return Done.getInstance();
                    }));
  }

  /** Returns the lease for a new execution, or fails if the tenant has too many on this node. */
  EvaluationStore.Lease newLease(ApiCall call) {
    if (active.values().stream().filter(it -> it.call().tenant().equals(call.tenant())).count()
        >= MAX_PER_TENANT) {
      String detail =
          "This node runs %d evaluations of the tenant, which is the limit. Wait for one or cancel it."
              .formatted(MAX_PER_TENANT);
      throw ProblemException.of(429, "limited", detail).retryAfter(LEASE);
    }
    return new EvaluationStore.Lease(UUID.randomUUID().toString(), LEASE);
  }

  /** Passes the number of each trial without a result to the work, in the background. */
  void start(
      ApiCall call,
      Evaluation evaluation,
      EvaluationStore.Lease lease,
      IntConsumer work,
      Runnable afterwards) {
    ConcurrentLinkedQueue<Integer> running =
        new ConcurrentLinkedQueue<>(store.listNumbers(evaluation.id(), Trial.Status.RUNNING));
    Execution execution = new Execution(call, evaluation.id(), lease, running, new AtomicBoolean());
    execution.open().addAll(store.listNumbers(evaluation.id(), Trial.Status.PENDING));
    active.put(lease.driver(), execution);
    var threads = new CompletableFuture<?>[evaluation.settings().parallelism()];
    Runnable worker = () -> work(execution, work);
    Arrays.setAll(threads, _ -> CompletableFuture.runAsync(worker, Thread::startVirtualThread));
    CompletableFuture<?> workers = CompletableFuture.allOf(threads);
    Thread.startVirtualThread(
        () -> {
          try {
            while (!Blocking.awaitDone(workers, HEARTBEAT)) {
              renew(execution);
            }
            afterwards.run();
          } catch (RuntimeException e) {
            LOG.warn("The evaluation {} did not end cleanly: {}", evaluation.id(), e.toString());
          } finally {
            active.remove(lease.driver());
          }
        });
  }

  private void renew(Execution execution) {
    try {
      if (execution.isStopped().get() || !store.renew(execution.id(), execution.lease())) {
        execution.isStopped().set(true);
      } else if (!hasAccess.test(execution.call())) {
        interrupt(
            execution,
            "The credential that started it has expired, was revoked or has lost a permission.");
      }
    } catch (RuntimeException e) {
      LOG.warn("The lease of the evaluation {} was not renewed: {}", execution.id(), e.toString());
    }
  }

  private void work(Execution execution, IntConsumer work) {
    for (Integer number = execution.open().poll();
        number != null;
        number = execution.open().poll()) {
      for (int attempt = 1; !execution.isStopped().get(); attempt++) {
        try {
          work.accept(number);
          break;
        } catch (RuntimeException e) {
          ProblemException problem = ProblemMapper.toProblem(e);
          if (attempt == MAX_ATTEMPTS
              || CoordinatedShutdown.get(system).getShutdownReason().isPresent()) {
            String reason =
                "The gateway could not run trial %d (%s).".formatted(number, problem.errorCodeId());
            interrupt(execution, reason);
          } else {
            Blocking.pause(HEARTBEAT);
          }
        }
      }
    }
  }

  private void interrupt(Execution execution, String detail) {
    execution.isStopped().set(true);
    try {
      store.interrupt(execution.id(), execution.lease().driver(), detail);
    } catch (RuntimeException e) {
      LOG.warn(
          "The evaluation {} is interrupted when its lease ends: {}", execution.id(), e.toString());
    }
  }
}
