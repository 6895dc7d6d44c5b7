/**
 * Budgets, rate limits and concurrency limits, and the messages and events that count calls against
 * them.
 */
@NullMarked
package io.signalbox.protocol.quota;

import org.jspecify.annotations.NullMarked;
