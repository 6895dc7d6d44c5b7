/** The codecs of OpenAI's Chat Completions API, and of the dialects in which servers speak it. */
@NullMarked
package io.signalbox.formats.chat;

import org.jspecify.annotations.NullMarked;
