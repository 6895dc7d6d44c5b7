package io.signalbox.boot;

import io.signalbox.protocol.NodeRole;
import io.signalbox.protocol.llm.exchange.LiveExchanges;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a stopping node finish its model requests and its calls before the stop timeout, and ends
 * those that take longer in a way that their clients and runs understand.
 */
final class CallDrain {
  private static final Logger log = LoggerFactory.getLogger(CallDrain.class);

  /** The end of the stop timeout is kept for leaving the cluster, but at most a third of it. */
  private static final Duration LEAVE_TIME = Duration.ofSeconds(10);

  /** How long errors and settlements may take to be delivered. */
  private static final Duration REPORT_TIME = Duration.ofSeconds(2);

  /** How long calls may take if the cluster stops this node, which sets no deadline. */
  private static final Duration UNPLANNED_TIME = Duration.ofSeconds(20);

  private final ActorSystem<?> system;
  private final LiveExchanges exchanges;
  private final FairConcurrencyLimiter toolCalls;
  private final Supplier<CompletionStage<Done>> settlements;
  private volatile OptionalLong deadlineNanos = OptionalLong.empty();

  /**
   * Creates a drain.
   *
   * @param settlements returns a stage that completes when the usage of ended calls is recorded
   */
  CallDrain(
      ActorSystem<?> system,
      FairConcurrencyLimiter toolCalls,
      Supplier<CompletionStage<Done>> settlements) {
    this.system = system;
    this.exchanges = LiveExchanges.of(system);
    this.toolCalls = toolCalls;
    this.settlements = settlements;
  }

  /**
   * Waits for the responses to this node's clients, which need its shards to follow their runs. The
   * last node also waits for the model calls now in flight, because no run could receive their
   * outcomes later. It blocks.
   */
  void finishRequests(Duration stopTimeout) {
    Duration leaveTime = Collections.min(List.of(LEAVE_TIME, stopTimeout.dividedBy(3)));
    deadlineNanos = OptionalLong.of(System.nanoTime() + stopTimeout.minus(leaveTime).toNanos());
    CompletionStage<Done> calls = exchanges.calls().whenCurrentEnded();
    if (!await(exchanges.requests().whenIdle(), remaining())) {
      log.warn("Model responses that outlast signalbox.stop-timeout are ended with an error.");
      exchanges.abortExchanges();
      await(exchanges.requests().whenIdle(), REPORT_TIME);
    }
    if (!hasOtherRuntimeNode()) {
      await(calls, Collections.max(List.of(remaining(), REPORT_TIME)));
      await(settlements.get(), REPORT_TIME);
    }
  }

  /**
   * Waits for the calls in flight after the runs have moved to other nodes, so that no new call can
   * arrive. A model call that takes too long is interrupted, and its run repeats it elsewhere.
   */
  CompletionStage<Done> finishCalls() {
    return Blocking.runOnVirtualThread(
        () -> {
          if (hasOtherRuntimeNode()) {
            await(toolCalls.whenIdle(), remaining());
            if (!await(exchanges.calls().whenIdle(), remaining())) {
              exchanges.interruptCalls();
              await(exchanges.calls().whenIdle(), REPORT_TIME);
            }
            await(settlements.get(), REPORT_TIME);
          }
          return Done.getInstance();
        });
  }

  private Duration remaining() {
    if (deadlineNanos.isEmpty()) {
      deadlineNanos = OptionalLong.of(System.nanoTime() + UNPLANNED_TIME.toNanos());
    }
    return Duration.ofNanos(deadlineNanos.getAsLong() - System.nanoTime());
  }

  private boolean hasOtherRuntimeNode() {
    Cluster cluster = Cluster.get(system);
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .anyMatch(
            it ->
                it.status().equals(MemberStatus.up())
                    && it.hasRole(NodeRole.RUNTIME.text())
                    && !it.uniqueAddress().equals(cluster.selfMember().uniqueAddress()));
  }

  /** Returns whether the stage completed in time. An interrupt ends the wait. */
  private static boolean await(CompletionStage<Done> stage, Duration timeout) {
    try {
      return Blocking.awaitDone(stage.toCompletableFuture(), timeout);
    } catch (CancellationException _) {
      return false;
    }
  }
}
