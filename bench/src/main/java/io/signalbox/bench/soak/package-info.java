/** A soak test that detects resource leaks in a long-running server. */
@NullMarked
package io.signalbox.bench.soak;

import org.jspecify.annotations.NullMarked;
