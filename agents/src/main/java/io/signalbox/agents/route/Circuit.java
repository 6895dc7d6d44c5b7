package io.signalbox.agents.route;

import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.model.ModelRoute;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * How one model of a route fares at this node. Unlike Pekko's breaker it also opens for as long as
 * a Retry-After says.
 */
final class Circuit {
  private int failures;
  private int inFlight;
  private Instant closedAt = Instant.EPOCH;
  private int status;

  /** Takes a place, or says why the model is left alone. Once its time is over, one call tries. */
  synchronized Optional<ModelAnswer> enter(
      ModelRoute.Circuit rule, ModelRoute.Leg leg, Instant now) {
    if (now.isBefore(closedAt)) {
      return passedOver(
          status, "not asked: it is left alone until " + closedAt, Duration.between(now, closedAt));
    }
    if (inFlight >= (broken(rule) ? 1 : leg.maxInFlight().orElse(Integer.MAX_VALUE))) {
      return passedOver(
          429, "not asked: it has " + inFlight + " calls in flight", Duration.ofSeconds(1));
    }
    inFlight++;
    return Optional.empty();
  }

  private boolean broken(ModelRoute.Circuit rule) {
    return rule.failures() > 0 && failures >= rule.failures();
  }

  private static Optional<ModelAnswer> passedOver(int status, String why, Duration left) {
    return Optional.of(new ModelAnswer.Failed(status, why, Optional.of(left)));
  }

  synchronized void leave() {
    inFlight--;
  }

  /** What one caller's request or budget is to blame for says nothing of the model. */
  synchronized void note(ModelRoute.Circuit rule, ModelAnswer answer, Instant now) {
    if (!(answer instanceof ModelAnswer.Failed failed)) {
      failures = 0;
    } else if (Routing.mayPass(failed) || failed.status() == 401 || failed.status() == 404) {
      failures++;
      status = failed.status() == 429 ? 429 : 503;
      closedAt =
          Collections.max(
              List.of(
                  closedAt,
                  now.plus(failed.retryAfter().orElse(Duration.ZERO)),
                  broken(rule) ? now.plus(rule.resetAfter()) : now));
    }
  }
}
