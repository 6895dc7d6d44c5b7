/** The certificates and keys with which a process proves its identity in a TLS handshake. */
@NullMarked
package io.signalbox.protocol.support.tls;

import org.jspecify.annotations.NullMarked;
