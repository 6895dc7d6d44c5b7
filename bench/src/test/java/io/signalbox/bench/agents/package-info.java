/** Tests of the benchmark of agents. */
@NullMarked
package io.signalbox.bench.agents;

import org.jspecify.annotations.NullMarked;
