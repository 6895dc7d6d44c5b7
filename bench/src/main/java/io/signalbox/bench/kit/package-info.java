/**
 * Shared benchmark infrastructure: a database, gateway processes, load generators and result
 * reporting.
 */
@NullMarked
package io.signalbox.bench.kit;

import org.jspecify.annotations.NullMarked;
