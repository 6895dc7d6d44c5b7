/** The circuit breaker and bulkhead of each tool. */
@NullMarked
package io.signalbox.agents.tool.resilience;

import org.jspecify.annotations.NullMarked;
