/**
 * Decodes and reads text formats, and splits documents into passages. It needs no optional part.
 */
@NullMarked
package io.signalbox.knowledge.text;

import org.jspecify.annotations.NullMarked;
