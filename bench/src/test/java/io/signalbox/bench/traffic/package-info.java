/** Tests of the traffic generator and the stand-in model. */
@NullMarked
package io.signalbox.bench.traffic;

import org.jspecify.annotations.NullMarked;
