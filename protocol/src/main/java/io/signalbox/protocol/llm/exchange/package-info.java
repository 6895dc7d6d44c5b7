/**
 * Connects the HTTP exchange that waits for a model's response with the executor that calls the
 * model, so that content never passes through the run's actor.
 */
@NullMarked
package io.signalbox.protocol.llm.exchange;

import org.jspecify.annotations.NullMarked;
