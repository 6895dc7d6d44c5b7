/** Layer 2 of the interpreter: the life cycle of tasks and the control flow. It sends no calls. */
@NullMarked
package io.signalbox.engine.run.interpreter.task;

import org.jspecify.annotations.NullMarked;
