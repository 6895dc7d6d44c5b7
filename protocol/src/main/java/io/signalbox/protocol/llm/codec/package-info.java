/** Finds the codec of an API, and renders responses for clients. */
@NullMarked
package io.signalbox.protocol.llm.codec;

import org.jspecify.annotations.NullMarked;
