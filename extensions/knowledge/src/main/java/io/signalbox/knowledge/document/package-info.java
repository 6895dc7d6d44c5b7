/** Indexes documents from folders, uploads and URLs as passages that the memory search can find. */
@NullMarked
package io.signalbox.knowledge.document;

import org.jspecify.annotations.NullMarked;
