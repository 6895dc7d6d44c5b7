/** The APIs of model calls, and their token counts. The library {@code formats} has the codecs. */
@NullMarked
package io.signalbox.protocol.llm;

import org.jspecify.annotations.NullMarked;
