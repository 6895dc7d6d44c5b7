/** The codecs for Google's generateContent API, which the Gemini API and Vertex AI serve. */
@NullMarked
package io.signalbox.formats.gemini;

import org.jspecify.annotations.NullMarked;
