/** Measures how much a tenant that floods the gateway slows down another tenant. */
@NullMarked
package io.signalbox.bench.fairness;

import org.jspecify.annotations.NullMarked;
