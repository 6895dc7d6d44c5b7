/** Stores threads, the call log and usage totals in PostgreSQL. */
@NullMarked
package io.signalbox.runtime.modelcall.store;

import org.jspecify.annotations.NullMarked;
