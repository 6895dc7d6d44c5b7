/** Starts the gateway: configuration, database, cluster and modules. */
@NullMarked
package io.signalbox.boot;

import org.jspecify.annotations.NullMarked;
