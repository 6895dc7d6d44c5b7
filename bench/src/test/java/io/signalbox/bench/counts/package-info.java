/** Checks the database work of each kind of operation against a budget. */
@NullMarked
package io.signalbox.bench.counts;

import org.jspecify.annotations.NullMarked;
