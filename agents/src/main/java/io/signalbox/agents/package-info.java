/**
 * Agent sessions and the executors of all outbound calls. {@link AgentsModule} starts the module.
 *
 * <p>To add a model provider, register it in {@link
 * io.signalbox.agents.model.provider.descriptor.ProviderRegistry}. To add a guardrail detector,
 * register it in {@link io.signalbox.agents.guardrail.DetectorRegistry}. See
 * docs/contributing/extending.md.
 *
 * <p>In comments, "decision N" refers to the record with that number in docs/decisions.
 */
@NullMarked
package io.signalbox.agents;

import org.jspecify.annotations.NullMarked;
