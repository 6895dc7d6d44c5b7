/** Reads recordings from journals and threads, and stores those of replays. */
@NullMarked
package io.signalbox.runtime.recording;

import org.jspecify.annotations.NullMarked;
