/** Actor system extensions for sharding that all modules share. */
@NullMarked
package io.signalbox.protocol.support.cluster;

import org.jspecify.annotations.NullMarked;
