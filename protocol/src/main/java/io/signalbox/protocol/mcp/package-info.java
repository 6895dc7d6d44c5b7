/** Model Context Protocol types for federated servers and client sessions. */
@NullMarked
package io.signalbox.protocol.mcp;

import org.jspecify.annotations.NullMarked;
