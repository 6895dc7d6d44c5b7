/** Tests of the circuit breaker. */
@NullMarked
package io.signalbox.agents.resilience;

import org.jspecify.annotations.NullMarked;
