/** Address ranges, and the choice of a proxy for outbound requests. */
@NullMarked
package io.signalbox.protocol.support.net;

import org.jspecify.annotations.NullMarked;
