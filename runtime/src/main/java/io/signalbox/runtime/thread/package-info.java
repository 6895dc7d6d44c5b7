/** Stores threads, the call log and usage totals in PostgreSQL. */
@NullMarked
package io.signalbox.runtime.thread;

import org.jspecify.annotations.NullMarked;
