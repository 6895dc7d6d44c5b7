/**
 * Types that all modules share: ids, refusals, JSON configuration and the two serialization
 * markers.
 */
@NullMarked
package io.signalbox.protocol;

import org.jspecify.annotations.NullMarked;
