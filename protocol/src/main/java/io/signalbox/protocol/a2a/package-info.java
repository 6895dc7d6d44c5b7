/** Types of the Agent2Agent protocol, which the gateway implements as both client and server. */
@NullMarked
package io.signalbox.protocol.a2a;

import org.jspecify.annotations.NullMarked;
