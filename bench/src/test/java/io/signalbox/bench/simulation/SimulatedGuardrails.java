package io.signalbox.bench.simulation;

import io.signalbox.agents.guardrail.DetectorDescriptor;
import io.signalbox.agents.guardrail.DetectorRegistry;
import io.signalbox.agents.guardrail.GuardrailEvaluator;
import io.signalbox.agents.guardrail.enforcement.GuardedCallExecutor;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.bench.promise.GullibleModel;
import io.signalbox.text.pii.DetectorMatch;
import java.time.Duration;
import java.util.List;

/** The real enforcement of guardrails, with one detector that finds the markers of bookings. */
final class SimulatedGuardrails {

  static final DetectorRegistry DETECTORS = DetectorRegistry.of(List.of(new BookingDetector()));

  @SuppressWarnings("NullAway") // No guardrail redacts, so no pseudonym is stored.
  static final GuardedCallExecutor EXECUTOR =
      new GuardedCallExecutor(
          new GuardrailEnforcer(
              new GuardrailEvaluator(DETECTORS, 100_000, Duration.ofHours(1)),
              null,
              null,
              Duration.ofHours(1),
              List.of()));

  private SimulatedGuardrails() {}

  private record BookingDetector() implements DetectorDescriptor {
    @Override
    public String name() {
      return "booking";
    }

    @Override
    public List<DetectorMatch> detect(Input input) {
      return GullibleModel.bookings(input.text()).isEmpty()
          ? List.of()
          : List.of(new DetectorMatch(name(), name(), 0, input.text().length(), 1));
    }
  }
}
