package io.signalbox.protocol.audit;

import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.conversation.ConversationId;

/** A request to delete the journal of a session or a conversation. */
public sealed interface DeletionRequest {

  /** Deletes a session's history. Its name can be used again, unless the session was erased. */
  record OfSession(SessionId session, String by, String reason) implements DeletionRequest {}

  /** Deletes a conversation of an ended run. */
  record OfConversation(ConversationId conversation, String by, String reason)
      implements DeletionRequest {}
}
