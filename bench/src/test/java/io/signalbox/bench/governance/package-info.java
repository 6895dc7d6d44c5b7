@NullMarked
package io.signalbox.bench.governance;

import org.jspecify.annotations.NullMarked;
