/** Layer 3 of the interpreter: an agent's message, tools, memory scopes and earlier calls. */
@NullMarked
package io.signalbox.engine.run.interpreter.agent;

import org.jspecify.annotations.NullMarked;
