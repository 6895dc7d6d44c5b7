/** Layer 7 of the interpreter: votes on approvals, and the release of calls that have waited. */
@NullMarked
package io.signalbox.engine.run.interpreter.hold;

import org.jspecify.annotations.NullMarked;
