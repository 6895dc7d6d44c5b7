/** Finds choices, members and end words in the text of a model's reply. */
@NullMarked
package io.signalbox.text.conversation;

import org.jspecify.annotations.NullMarked;
