/**
 * Measures how long runs stall when their node is lost, and whether paused nodes are wrongly
 * declared down.
 */
@NullMarked
package io.signalbox.bench.failover;

import org.jspecify.annotations.NullMarked;
