/** The endpoint that connectors in private networks connect to, and their connections. */
@NullMarked
package io.signalbox.http.connector;

import org.jspecify.annotations.NullMarked;
