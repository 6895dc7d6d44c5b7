/** Replays past tool calls against other policies. */
@NullMarked
package io.signalbox.runtime.replay;

import org.jspecify.annotations.NullMarked;
