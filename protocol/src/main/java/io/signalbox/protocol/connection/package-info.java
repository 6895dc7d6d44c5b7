/** The secrets and model providers that a tenant stores through the API. */
@NullMarked
package io.signalbox.protocol.connection;

import org.jspecify.annotations.NullMarked;
