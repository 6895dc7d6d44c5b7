/** A benchmark of memory recall, search speed, scope isolation and erasure. */
@NullMarked
package io.signalbox.bench.memory;

import org.jspecify.annotations.NullMarked;
