/**
 * Conversations: each an entity that only appends, and read from the journal by whoever follows it.
 */
@NullMarked
package io.signalbox.runtime.conversation;

import org.jspecify.annotations.NullMarked;
