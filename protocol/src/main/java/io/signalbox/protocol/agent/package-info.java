/** The definitions of agents, and the commands and events of their sessions. */
@NullMarked
package io.signalbox.protocol.agent;

import org.jspecify.annotations.NullMarked;
