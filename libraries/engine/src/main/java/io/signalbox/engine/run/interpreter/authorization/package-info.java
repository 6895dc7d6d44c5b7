/** Layer 4 of the interpreter: policy decisions, approval requests and local tool calls. */
@NullMarked
package io.signalbox.engine.run.interpreter.authorization;

import org.jspecify.annotations.NullMarked;
