/** A benchmark of the model endpoint under agent traffic, compared with two other gateways. */
@NullMarked
package io.signalbox.bench.model;

import org.jspecify.annotations.NullMarked;
