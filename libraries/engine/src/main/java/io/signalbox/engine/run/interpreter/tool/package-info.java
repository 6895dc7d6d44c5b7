/** Layer 6 of the interpreter: the tool calls of workflows, agents, jobs and replays. */
@NullMarked
package io.signalbox.engine.run.interpreter.tool;

import org.jspecify.annotations.NullMarked;
