/** Measures the effect of adding nodes and the cost of a very large number of waiting runs. */
@NullMarked
package io.signalbox.bench.scale;

import org.jspecify.annotations.NullMarked;
