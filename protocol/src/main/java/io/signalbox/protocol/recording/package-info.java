/** Recordings of past work, the options of their replays, and the comparison of two recordings. */
@NullMarked
package io.signalbox.protocol.recording;

import org.jspecify.annotations.NullMarked;
