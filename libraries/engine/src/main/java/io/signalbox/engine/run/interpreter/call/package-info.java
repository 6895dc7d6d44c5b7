/** Layer 5 of the interpreter: sending, refusing and settling calls, and unknown outcomes. */
@NullMarked
package io.signalbox.engine.run.interpreter.call;

import org.jspecify.annotations.NullMarked;
