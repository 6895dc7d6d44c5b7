/** The Java client of a gateway. Start with {@link io.signalbox.client.SignalboxClient}. */
@NullMarked
package io.signalbox.client;

import org.jspecify.annotations.NullMarked;
