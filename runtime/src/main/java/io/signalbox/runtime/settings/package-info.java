/** Checks that the records of the runtime's settings share. */
@NullMarked
package io.signalbox.runtime.settings;

import org.jspecify.annotations.NullMarked;
