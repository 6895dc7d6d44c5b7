/** Finds the runs and sessions that an erasure request selects, and erases their content. */
@NullMarked
package io.signalbox.runtime.erasure;

import org.jspecify.annotations.NullMarked;
