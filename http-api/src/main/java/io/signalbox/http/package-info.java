/**
 * The HTTP server: startup, routing, authentication and the request pipeline for the REST API,
 * streams and webhooks.
 */
@NullMarked
package io.signalbox.http;

import org.jspecify.annotations.NullMarked;
