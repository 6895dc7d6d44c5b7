/** Threads, the stored content of model calls, and the call log. */
@NullMarked
package io.signalbox.protocol.thread;

import org.jspecify.annotations.NullMarked;
