/** Model routing: selection, fallback, retries and circuit breakers. */
@NullMarked
package io.signalbox.agents.model.routing;

import org.jspecify.annotations.NullMarked;
