@NullMarked
package io.signalbox.bench.partitions;

import org.jspecify.annotations.NullMarked;
