/** Layer 1 of the interpreter: one decision in progress, with its input, limits and variables. */
@NullMarked
package io.signalbox.runtime.run.interpreter.decision;

import org.jspecify.annotations.NullMarked;
