/** The OpenAI-compatible model API: chat completions, responses, embeddings and the model list. */
@NullMarked
package io.signalbox.http.llm.openai;

import org.jspecify.annotations.NullMarked;
