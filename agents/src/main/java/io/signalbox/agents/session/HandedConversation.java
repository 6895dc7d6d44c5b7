package io.signalbox.agents.session;

import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.run.ShownContent;
import java.util.List;
import java.util.Optional;

/**
 * What an agent gets from the agents that handed off to it.
 *
 * @param origin the session in which the conversation began
 * @param notes the summary and the pinned facts of older turns
 * @param request the message that the first of those agents was answering, with its data
 * @param work the messages that those agents were answering, and their calls for them
 * @param files the attachments of those messages and the files in the results of those calls
 * @param shown the turns and the notes, as the run needs them
 */
record HandedConversation(
    Optional<SessionId> origin,
    String notes,
    List<PlainTurn> turns,
    String request,
    String work,
    List<Attachment> files,
    List<ShownContent> shown) {
  static final HandedConversation NONE =
      new HandedConversation(Optional.empty(), "", List.of(), "", "", List.of(), List.of());
}
