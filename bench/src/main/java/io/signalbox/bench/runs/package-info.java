/**
 * Measures workflow throughput and latency, compared with other engines and the database's commit
 * rate.
 */
@NullMarked
package io.signalbox.bench.runs;

import org.jspecify.annotations.NullMarked;
