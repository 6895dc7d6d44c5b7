/**
 * The HTTP server: startup, routing, authentication and the request pipeline for the REST API,
 * streams and webhooks.
 *
 * <p>To add a kind of tenant resource, register it in {@link
 * io.signalbox.http.rest.ResourceKindRegistry}. See docs/contributing/extending.md.
 *
 * <p>In comments, "decision N" refers to the record with that number in docs/decisions.
 */
@NullMarked
package io.signalbox.http;

import org.jspecify.annotations.NullMarked;
