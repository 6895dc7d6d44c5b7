/**
 * Agent sessions and the executors of all outbound calls. {@link AgentsModule} starts the module.
 *
 * <p>To add a model provider, register it in {@link
 * io.signalbox.agents.model.provider.ProviderRegistry}. To add a guardrail detector, register it in
 * {@link io.signalbox.agents.guardrail.DetectorRegistry}. See docs/contributing/extending.md.
 */
@NullMarked
package io.signalbox.agents;

import org.jspecify.annotations.NullMarked;
