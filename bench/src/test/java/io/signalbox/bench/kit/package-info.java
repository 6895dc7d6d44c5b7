/** Tests of the parts that the benchmarks share. */
@NullMarked
package io.signalbox.bench.kit;

import org.jspecify.annotations.NullMarked;
