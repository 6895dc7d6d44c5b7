/** The requests, responses and problems from which every route is built. */
@NullMarked
package io.signalbox.http.core;

import org.jspecify.annotations.NullMarked;
