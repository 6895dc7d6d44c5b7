/**
 * The neutral model of a model call. A request or reply passes through it only when the client and
 * the provider speak different APIs.
 */
@NullMarked
package io.signalbox.formats;

import org.jspecify.annotations.NullMarked;
