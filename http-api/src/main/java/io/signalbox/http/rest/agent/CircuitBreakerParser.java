package io.signalbox.http.rest.agent;

import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.ToolCircuitBreakerConfig;
import java.time.Duration;
import java.util.Optional;

/** Parses a tool's circuit breaker and concurrency limit, which are in its {@code fields} field. */
final class CircuitBreakerParser {
  private static final Duration MAX_DURATION = Duration.ofHours(1);

  private CircuitBreakerParser() {}

  static Optional<ToolCircuitBreakerConfig> parse(JsonFieldReader tool) {
    if (tool.object("fuse").isEmpty()) {
      return Optional.empty();
    }
    JsonFieldReader fields = tool.nestedObject("fuse");
    Optional<Duration> reset = boundedDuration(fields, "resetAfter");
    if (reset.filter(it -> !it.isPositive()).isPresent()) {
      fields.addError("resetAfter", "must be a positive duration");
    }
    return Optional.of(
        new ToolCircuitBreakerConfig(
            fields.any("failures").map(_ -> fields.integer("failures", 5, 0, 10_000)),
            reset,
            fields.any("calls").map(_ -> fields.integer("calls", 64, 1, 100_000)),
            boundedDuration(fields, "patience")));
  }

  private static Optional<Duration> boundedDuration(JsonFieldReader fields, String name) {
    Optional<Duration> duration = fields.duration(name);
    if (duration.filter(it -> it.isNegative() || it.compareTo(MAX_DURATION) > 0).isPresent()) {
      fields.addError(name, "must be at most " + MAX_DURATION);
      return Optional.empty();
    }
    return duration;
  }
}
