/** Executors for the workflow DSL's own call types, {@code http} and {@code openapi}. */
@NullMarked
package io.signalbox.agents.tool.call;

import org.jspecify.annotations.NullMarked;
