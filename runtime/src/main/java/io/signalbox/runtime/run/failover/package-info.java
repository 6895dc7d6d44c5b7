/**
 * Finds the runs that lost journal rows in a database failover, and sets them aside for an
 * operator.
 */
@NullMarked
package io.signalbox.runtime.run.failover;

import org.jspecify.annotations.NullMarked;
