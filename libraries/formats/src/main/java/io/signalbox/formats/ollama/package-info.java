/** The codec of Ollama's chat API. */
@NullMarked
package io.signalbox.formats.ollama;

import org.jspecify.annotations.NullMarked;
