package io.signalbox.boot.connector;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.util.Optional;
import java.util.function.Function;

/** Executes the gateway's calls if the connector's allowlist permits them. */
record ConnectorCallExecutor(ConnectorToolAllowlist allowed, Function<Perform, Outcome> delegate) {
  Outcome execute(Perform request) {
    Optional<String> rejection = allowed.findRejection(request);
    return rejection.isPresent()
        ? new Outcome.Failed(
            "authorization",
            403,
            "The connector refuses the call, so nothing was sent: " + rejection.get() + ".",
            Optional.empty())
        : delegate.apply(request.forLocalExecution());
  }
}
