/**
 * An agent's session as a chat: the typed feed of its events, the end user's view of that feed, and
 * the operations that the chat protocols share.
 */
@NullMarked
package io.signalbox.http.chat;

import org.jspecify.annotations.NullMarked;
