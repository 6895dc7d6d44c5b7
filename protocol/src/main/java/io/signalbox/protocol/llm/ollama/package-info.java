/** The codec of Ollama's chat API. */
@NullMarked
package io.signalbox.protocol.llm.ollama;

import org.jspecify.annotations.NullMarked;
