/** The state of a run and the pure functions that apply journal events to it. */
@NullMarked
package io.signalbox.runtime.run.state;

import org.jspecify.annotations.NullMarked;
