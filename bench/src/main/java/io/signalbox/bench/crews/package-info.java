/**
 * Benchmarks of messaging between agents: latency, capacity and correctness after nodes are killed.
 */
@NullMarked
package io.signalbox.bench.crews;

import org.jspecify.annotations.NullMarked;
