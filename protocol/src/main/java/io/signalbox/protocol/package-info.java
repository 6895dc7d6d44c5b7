/**
 * Types that all modules share: ids, refusals, JSON configuration and the two serialization
 * markers.
 *
 * <p>In comments, "decision N" refers to the record with that number in docs/decisions.
 */
@NullMarked
package io.signalbox.protocol;

import org.jspecify.annotations.NullMarked;
