/**
 * A benchmark of the latency that the model endpoint adds to a call, compared with other proxies.
 */
@NullMarked
package io.signalbox.bench.model;

import org.jspecify.annotations.NullMarked;
