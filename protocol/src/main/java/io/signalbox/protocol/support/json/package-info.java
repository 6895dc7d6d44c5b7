/** Reads and validates JSON input field by field. */
@NullMarked
package io.signalbox.protocol.support.json;

import org.jspecify.annotations.NullMarked;
