/**
 * The runtime module, which executes durable runs and provides the services that they depend on.
 *
 * <p>In comments, "decision N" refers to the record with that number in docs/decisions.
 */
@NullMarked
package io.signalbox.runtime;

import org.jspecify.annotations.NullMarked;
