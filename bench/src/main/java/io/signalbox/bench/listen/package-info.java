/** Measures the memory cost of many runs that wait for events, and how quickly each wakes up. */
@NullMarked
package io.signalbox.bench.listen;

import org.jspecify.annotations.NullMarked;
