/** Finds the tool calls in the JavaScript that Codex sends to its tool {@code exec}. */
@NullMarked
package io.signalbox.analysis.script;

import org.jspecify.annotations.NullMarked;
