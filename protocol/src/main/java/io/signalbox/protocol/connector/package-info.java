/** The messages of connectors, which execute calls inside private networks. */
@NullMarked
package io.signalbox.protocol.connector;

import org.jspecify.annotations.NullMarked;
