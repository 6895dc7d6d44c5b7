@NullMarked
package io.signalbox.bench.conversations;

import org.jspecify.annotations.NullMarked;
