/** Workflows that are only tried: the real interpreter, and stand-ins for all that is outside. */
@NullMarked
package io.signalbox.runtime.rehearsal;

import org.jspecify.annotations.NullMarked;
