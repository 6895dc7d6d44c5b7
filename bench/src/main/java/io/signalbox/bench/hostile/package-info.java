/** Measures ordinary runs beside runs that use as many resources as they can. */
@NullMarked
package io.signalbox.bench.hostile;

import org.jspecify.annotations.NullMarked;
