/** Agents elsewhere, reached by the Agent2Agent protocol. */
@NullMarked
package io.signalbox.agents.hands.a2a;

import org.jspecify.annotations.NullMarked;
