package io.signalbox.agents.model.provider;

import io.signalbox.protocol.agent.ModelAnswer;

/**
 * Generates an agent's next response without a provider. The call blocks, so it runs on a virtual
 * thread and is cancelled by interrupting that thread. Failures are returned as answers and not
 * thrown.
 */
@FunctionalInterface
public interface ModelClient {
  ModelAnswer generate(ModelRequest request);
}
