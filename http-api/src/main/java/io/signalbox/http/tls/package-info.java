/** Loads TLS keys and certificates from files that may change while the server is running. */
@NullMarked
package io.signalbox.http.tls;

import org.jspecify.annotations.NullMarked;
