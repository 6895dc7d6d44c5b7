/** The routes and the filter that apply the owners of definitions. */
@NullMarked
package io.signalbox.http.rest.owner;

import org.jspecify.annotations.NullMarked;
