/** Benchmarks of speed, memory use and fault tolerance, measured from outside the server. */
@NullMarked
package io.signalbox.bench;

import org.jspecify.annotations.NullMarked;
