/**
 * Pure functions that match events against filters and correlations, and compute the keys that
 * index filters.
 */
@NullMarked
package io.signalbox.engine.eventfilter;

import org.jspecify.annotations.NullMarked;
