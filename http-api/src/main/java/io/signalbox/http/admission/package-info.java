/**
 * Admission control, which decides which requests start, wait or are rejected when the node is
 * overloaded.
 */
@NullMarked
package io.signalbox.http.admission;

import org.jspecify.annotations.NullMarked;
