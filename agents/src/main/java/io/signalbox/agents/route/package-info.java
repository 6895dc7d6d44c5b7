/** Model routing: selection, fallback, retries and circuit breakers. */
@NullMarked
package io.signalbox.agents.route;

import org.jspecify.annotations.NullMarked;
