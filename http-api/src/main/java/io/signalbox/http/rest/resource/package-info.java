/** The contract for kinds of tenant resources, and the routes that all such kinds share. */
@NullMarked
package io.signalbox.http.rest.resource;

import org.jspecify.annotations.NullMarked;
