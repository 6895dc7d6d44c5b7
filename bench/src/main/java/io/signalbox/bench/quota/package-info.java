/** A benchmark of the decision throughput of one tenant's quota entity. */
@NullMarked
package io.signalbox.bench.quota;

import org.jspecify.annotations.NullMarked;
