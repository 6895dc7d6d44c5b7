/**
 * The model calls of clients, workflows, hosted agents and memory, as the pipeline executes them.
 */
@NullMarked
package io.signalbox.agents.model.call;

import org.jspecify.annotations.NullMarked;
