package io.signalbox.boot.connector;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.util.Optional;
import java.util.function.Function;

/** Executes the gateway's calls if the connector's allowlist permits them. */
record Work(AllowedTools allowed, Function<Perform, Outcome> hands) {
  Outcome carryOut(Perform order) {
    Optional<String> objection = allowed.objection(order);
    return objection.isPresent()
        ? new Outcome.Failed(
            "authorization",
            403,
            "The connector refuses the call, so nothing was sent: " + objection.get() + ".",
            Optional.empty())
        : hands.apply(order.here());
  }
}
