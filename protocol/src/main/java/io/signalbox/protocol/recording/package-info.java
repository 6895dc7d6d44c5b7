/** Recordings of past work, and the options and the store of their replays. */
@NullMarked
package io.signalbox.protocol.recording;

import org.jspecify.annotations.NullMarked;
