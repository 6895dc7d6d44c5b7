/** Trace positions in a form that messages can carry and the journal can store. */
@NullMarked
package io.signalbox.protocol.trace;

import org.jspecify.annotations.NullMarked;
