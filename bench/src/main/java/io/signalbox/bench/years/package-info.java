/** Measures a gateway whose database holds the runs of years. */
@NullMarked
package io.signalbox.bench.years;

import org.jspecify.annotations.NullMarked;
