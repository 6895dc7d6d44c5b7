/**
 * Agent sessions and the executors of all outbound calls. {@link AgentsModule} starts the module.
 */
@NullMarked
package io.signalbox.agents;

import org.jspecify.annotations.NullMarked;
