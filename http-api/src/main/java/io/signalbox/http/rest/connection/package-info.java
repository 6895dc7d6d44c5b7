/** The routes for stored secrets and model providers. */
@NullMarked
package io.signalbox.http.rest.connection;

import org.jspecify.annotations.NullMarked;
