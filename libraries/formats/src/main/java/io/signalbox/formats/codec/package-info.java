/** Finds the codec of an API, and renders responses for clients. */
@NullMarked
package io.signalbox.formats.codec;

import org.jspecify.annotations.NullMarked;
