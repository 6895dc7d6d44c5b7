package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.PollDelay;
import java.time.Duration;
import java.util.Set;

/** Repeats a request while the gateway is unavailable, so that an evaluation outlasts a restart. */
final class RequestRetrier {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Set<Integer> TEMPORARY = Set.of(0, 502, 503, 504);

  /** A request that can be repeated safely. */
  @FunctionalInterface
  interface RepeatableRequest {
    JsonNode send() throws CliException;
  }

  static JsonNode send(RepeatableRequest request) throws CliException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try {
        return request.send();
      } catch (CliException failure) {
        if (!TEMPORARY.contains(failure.status())
            || System.nanoTime() > deadline
            || Thread.currentThread().isInterrupted()) {
          throw failure;
        }
        PollDelay.sleep(Duration.ofSeconds(1));
      }
    }
  }
}
