/** Calls to remote agents over the Agent2Agent (A2A) protocol. */
@NullMarked
package io.signalbox.agents.tool.a2a;

import org.jspecify.annotations.NullMarked;
