/** The protocol of a durable run: its commands, its journal events and its external calls. */
@NullMarked
package io.signalbox.protocol.run;

import org.jspecify.annotations.NullMarked;
