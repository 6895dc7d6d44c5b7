/** Messages that nodes receive as members of a cluster. */
@NullMarked
package io.signalbox.protocol.cluster;

import org.jspecify.annotations.NullMarked;
