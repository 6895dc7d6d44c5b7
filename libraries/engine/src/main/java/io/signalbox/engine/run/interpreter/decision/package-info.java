/** Layer 1 of the interpreter: one decision in progress, with its input, limits and variables. */
@NullMarked
package io.signalbox.engine.run.interpreter.decision;

import org.jspecify.annotations.NullMarked;
