/** Tests of the benchmark of runs. */
@NullMarked
package io.signalbox.bench.runs;

import org.jspecify.annotations.NullMarked;
