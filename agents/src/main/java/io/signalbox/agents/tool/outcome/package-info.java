/** Decides in one place, for all executors, which outcome of a call is reported to the run. */
@NullMarked
package io.signalbox.agents.tool.outcome;

import org.jspecify.annotations.NullMarked;
