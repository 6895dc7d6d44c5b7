/** Cluster formation, membership and shutdown signals. */
@NullMarked
package io.signalbox.boot.cluster;

import org.jspecify.annotations.NullMarked;
