package io.signalbox.http.mcp;

import io.signalbox.protocol.action.McpRequestQueue;
import io.signalbox.protocol.action.McpRequestQueue.Place;
import io.signalbox.protocol.action.McpRequestQueue.Stage;
import io.signalbox.protocol.run.RunView;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Makes one MCP write wait until the equal requests of other sessions have had their responses.
 * Only then does the record of actions show whether it repeats a call whose outcome was missed.
 * Methods block, and are not thread-safe.
 */
public final class McpTurnWaiter {
  /** After this time, a request is decided although an equal one is still open. */
  private static final Duration MAX_WAIT = Duration.ofMinutes(2);

  /** A request that takes longer for its next step is taken to have lost its node. */
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(15);

  private static final long PAUSE_MILLIS = 25;
  private static final long MAX_PAUSE_MILLIS = 1_000;

  private final McpRequestDecider decider;
  private final String run;
  private final Instant arrivedAt;
  private boolean hasJoined;

  /** What a request does next. */
  public sealed interface Turn {
    /** The request is decided now. */
    record Go() implements Turn {}

    /** The request asks again after this pause. */
    record Wait(Duration pause) implements Turn {}

    /** The client has left or has called again, so the request must not be sent. */
    record Dropped() implements Turn {}
  }

  public McpTurnWaiter(McpRequestDecider decider, Instant arrivedAt) {
    this.decider = decider;
    this.run = decider.request().run().id();
    this.arrivedAt = arrivedAt;
  }

  /** Joins the queue or keeps the request's place in it, and returns the next step. */
  public Turn poll(Instant now) {
    Duration waited = Duration.between(arrivedAt, now);
    boolean isOverdue = waited.compareTo(MAX_WAIT) > 0;
    Instant stored = now.truncatedTo(ChronoUnit.MILLIS);
    McpRequestQueue queue =
        change(it -> (hasJoined ? it : it.join(run, stored)).poll(run, isOverdue, stored));
    int ahead = queue.indexOf(run);
    if (ahead < 0 && hasJoined) {
      return new Turn.Dropped();
    }
    hasJoined = ahead >= 0;
    if (ahead == 0 || isOverdue) {
      return new Turn.Go();
    }
    Place first = queue.places().getFirst();
    if (!isWorthWaitingFor(first, now)) {
      change(it -> it.without(first));
      return new Turn.Wait(Duration.ZERO);
    }
    long pause = Math.min(MAX_PAUSE_MILLIS, PAUSE_MILLIS * ahead + waited.toMillis() / 20);
    return hasJoined ? new Turn.Wait(Duration.ofMillis(pause)) : new Turn.Go();
  }

  private boolean isWorthWaitingFor(Place first, Instant now) {
    boolean isRecent = first.seenAt().plus(STEP_TIMEOUT).isAfter(now);
    if (first.stage() == Stage.WAITING) {
      return isRecent;
    }
    if (decider.isAgentWithoutEffects(first.run())) {
      return false;
    }
    if (first.stage() == Stage.DEFERRED) {
      return findRun(first)
          .filter(
              it -> !it.status().ended() && !new McpRunProgress(it, Optional.empty()).needsPerson())
          .isPresent();
    }
    return isRecent
        || findRun(first)
            .filter(it -> it.endedAt().orElse(now).plus(STEP_TIMEOUT).isAfter(now))
            .isPresent();
  }

  private Optional<RunView> findRun(Place place) {
    return decider.findRun().apply(place.run());
  }

  private McpRequestQueue change(UnaryOperator<McpRequestQueue> change) {
    return decider.actions().mcpRequests().changeQueue(decider.request(), change);
  }
}
