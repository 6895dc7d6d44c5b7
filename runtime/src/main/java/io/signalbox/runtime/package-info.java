/**
 * The runtime module, which executes durable runs and provides the services that they depend on.
 */
@NullMarked
package io.signalbox.runtime;

import org.jspecify.annotations.NullMarked;
