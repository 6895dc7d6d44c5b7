/** The door for models, in the form of OpenAI's API. */
@NullMarked
package io.signalbox.http.openai;

import org.jspecify.annotations.NullMarked;
