/**
 * Runs the shell commands, scripts and containers of the DSL's {@code run} task, each in a
 * sandboxed process.
 */
@NullMarked
package io.signalbox.agents.tool.process;

import org.jspecify.annotations.NullMarked;
