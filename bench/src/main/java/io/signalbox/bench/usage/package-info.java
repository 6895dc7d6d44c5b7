/** A benchmark of the call log and the usage report on a large history. */
@NullMarked
package io.signalbox.bench.usage;

import org.jspecify.annotations.NullMarked;
