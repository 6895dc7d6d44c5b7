@NullMarked
package io.signalbox.bench.crews;

import org.jspecify.annotations.NullMarked;
