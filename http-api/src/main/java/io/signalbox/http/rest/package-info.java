/**
 * Assembles the REST API from the routes of its feature packages. The entry point is {@link
 * RestFront}.
 */
@NullMarked
package io.signalbox.http.rest;

import org.jspecify.annotations.NullMarked;
