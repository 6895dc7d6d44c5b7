/** A benchmark of the effect on callers while every node is restarted or upgraded. */
@NullMarked
package io.signalbox.bench.rolling;

import org.jspecify.annotations.NullMarked;
