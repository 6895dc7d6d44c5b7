/** The entity tags of stored resources, and the conditions that a request puts on them. */
@NullMarked
package io.signalbox.protocol.precondition;

import org.jspecify.annotations.NullMarked;
