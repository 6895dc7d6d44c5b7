/**
 * Starts the gateway: configuration, database, cluster and modules.
 *
 * <p>In comments, "decision N" refers to the record with that number in docs/decisions.
 */
@NullMarked
package io.signalbox.boot;

import org.jspecify.annotations.NullMarked;
