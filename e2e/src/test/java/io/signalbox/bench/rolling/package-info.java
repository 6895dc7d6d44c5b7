@NullMarked
package io.signalbox.bench.rolling;

import org.jspecify.annotations.NullMarked;
