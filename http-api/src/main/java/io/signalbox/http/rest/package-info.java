/** Assembles the REST API from the routes of its feature packages. */
@NullMarked
package io.signalbox.http.rest;

import org.jspecify.annotations.NullMarked;
