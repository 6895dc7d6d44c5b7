/** Agent sessions and the executors of all outbound calls. {@link AgentsRoom} starts the module. */
@NullMarked
package io.signalbox.agents;

import org.jspecify.annotations.NullMarked;
