/** The codecs of OpenAI's Responses API, towards clients and towards providers. */
@NullMarked
package io.signalbox.formats.responses;

import org.jspecify.annotations.NullMarked;
