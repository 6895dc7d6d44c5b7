/** The content of model calls and tool calls in exported spans. */
@NullMarked
package io.signalbox.agents.trace;

import org.jspecify.annotations.NullMarked;
