/** Memories: PostgreSQL holds them, and each node an index of the scopes that it is asked about. */
@NullMarked
package io.signalbox.runtime.memory;

import org.jspecify.annotations.NullMarked;
