/** The benchmark of model traffic on three nodes while nodes and the database fail. */
@NullMarked
package io.signalbox.bench.outage;

import org.jspecify.annotations.NullMarked;
