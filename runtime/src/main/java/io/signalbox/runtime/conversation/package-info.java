/** Conversations. Each is an append-only entity, and readers follow its journal. */
@NullMarked
package io.signalbox.runtime.conversation;

import org.jspecify.annotations.NullMarked;
