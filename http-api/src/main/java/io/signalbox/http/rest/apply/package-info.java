/**
 * Configuration as files: the routes behind {@code signalbox resources export}, {@code diff} and
 * {@code apply}. They call the other routes' handlers, so they have no rules of their own for any
 * kind.
 */
@NullMarked
package io.signalbox.http.rest.apply;

import org.jspecify.annotations.NullMarked;
