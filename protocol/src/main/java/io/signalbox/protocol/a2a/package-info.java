/** Words of the Agent2Agent protocol, which the gateway speaks on both sides. */
@NullMarked
package io.signalbox.protocol.a2a;

import org.jspecify.annotations.NullMarked;
