/** The encoding and the size limit of all messages between nodes. */
@NullMarked
package io.signalbox.protocol.transport;

import org.jspecify.annotations.NullMarked;
