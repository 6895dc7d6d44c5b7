/** Interfaces for long-term agent memory and for knowledge collections. */
@NullMarked
package io.signalbox.protocol.memory;

import org.jspecify.annotations.NullMarked;
