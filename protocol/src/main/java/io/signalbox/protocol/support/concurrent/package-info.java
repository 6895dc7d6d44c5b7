/** Concurrency limits, retries and time limits that all modules share. */
@NullMarked
package io.signalbox.protocol.support.concurrent;

import org.jspecify.annotations.NullMarked;
