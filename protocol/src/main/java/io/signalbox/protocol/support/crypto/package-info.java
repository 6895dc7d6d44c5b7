/** Gives entities access to the keys that encrypt their payloads. */
@NullMarked
package io.signalbox.protocol.support.crypto;

import org.jspecify.annotations.NullMarked;
