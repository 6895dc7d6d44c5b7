/** Turns a run's journal events into the history that people read. */
@NullMarked
package io.signalbox.engine.run.history;

import org.jspecify.annotations.NullMarked;
