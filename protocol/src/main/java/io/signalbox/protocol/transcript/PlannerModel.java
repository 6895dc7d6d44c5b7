package io.signalbox.protocol.transcript;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.run.Outcome;
import java.time.Duration;

/** Asks a model for a plan on behalf of an outside agent's caller, who pays for the call. */
@FunctionalInterface
public interface PlannerModel {
  /** The lease of a planning call. It leaves the model 30 seconds. */
  Duration LEASE = Duration.ofSeconds(45);

  /**
   * Makes the call, or returns the outcome of an equal earlier one. It blocks for at most the lease
   * and never throws.
   *
   * @param request the request in OpenAI's chat format
   */
  Outcome ask(String model, ObjectNode request);
}
