/** Measures what the checks of a reply's local tool calls add to a model call. */
@NullMarked
package io.signalbox.bench.transcript;

import org.jspecify.annotations.NullMarked;
