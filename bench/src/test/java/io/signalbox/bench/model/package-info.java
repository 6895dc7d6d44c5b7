/** Tests of the model benchmark. */
@NullMarked
package io.signalbox.bench.model;

import org.jspecify.annotations.NullMarked;
