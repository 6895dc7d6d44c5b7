package io.signalbox.agents.model.call;

import io.signalbox.agents.model.pipeline.ModelPipeline;
import io.signalbox.protocol.recording.ReplayStore;
import java.time.Duration;
import java.time.Instant;

/**
 * What the model calls of clients, workflows and hosted agents share on a node.
 *
 * @param maxCallDuration the maximum duration of an agent's call
 */
public record ModelCallServices(
    ModelPipeline pipeline,
    TokenEstimateSettings estimate,
    ReplayStore replays,
    Duration maxCallDuration) {
  /** Few calls take longer, and reserving the full limit would exhaust most time budgets. */
  private static final Duration MAX_RESERVED_TIME = Duration.ofMinutes(5);

  Duration reservedTime() {
    return maxCallDuration.compareTo(MAX_RESERVED_TIME) < 0 ? maxCallDuration : MAX_RESERVED_TIME;
  }

  Instant now() {
    return pipeline.clock().instant();
  }
}
