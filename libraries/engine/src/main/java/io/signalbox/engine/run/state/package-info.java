/** The state of a run and the pure functions that apply journal events to it. */
@NullMarked
package io.signalbox.engine.run.state;

import org.jspecify.annotations.NullMarked;
