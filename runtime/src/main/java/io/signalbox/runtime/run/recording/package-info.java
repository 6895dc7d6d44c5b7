/** Stores the recordings of replays, and answers their calls. */
@NullMarked
package io.signalbox.runtime.run.recording;

import org.jspecify.annotations.NullMarked;
