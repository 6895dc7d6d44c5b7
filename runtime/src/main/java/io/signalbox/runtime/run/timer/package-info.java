/**
 * Timers, crash recovery and lost messages, all handled through one table of scheduled wake-ups.
 */
@NullMarked
package io.signalbox.runtime.run.timer;

import org.jspecify.annotations.NullMarked;
