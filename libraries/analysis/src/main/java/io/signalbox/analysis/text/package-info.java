/** Recognizes the decoration that tools add to the text that an agent reads. */
@NullMarked
package io.signalbox.analysis.text;

import org.jspecify.annotations.NullMarked;
