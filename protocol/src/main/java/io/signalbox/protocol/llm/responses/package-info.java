/** The codecs of OpenAI's Responses API, towards clients and towards providers. */
@NullMarked
package io.signalbox.protocol.llm.responses;

import org.jspecify.annotations.NullMarked;
