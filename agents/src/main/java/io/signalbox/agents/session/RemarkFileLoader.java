package io.signalbox.agents.session;

import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Loads the files of the replies in a conversation from the journals of their speakers. It blocks,
 * so call it on a virtual thread.
 */
record RemarkFileLoader(SessionJournalReader journals, BlobStore blobs) {
  private static final int MAX_REPLIES = 8;

  /** Returns the newest files that fit, by the key of their remark. */
  Map<String, List<Attachment>> load(List<Remark> remarks, int maxTokens) {
    // The files of a handoff are subject to its filter, so HandoffLoader loads those.
    List<Remark> replies =
        remarks.reversed().stream()
            .filter(it -> it.files().isPresent() && it.kind().equals("reply"))
            .limit(MAX_REPLIES)
            .toList();
    Map<String, List<Attachment>> files = new HashMap<>();
    Set<Attachment> kept = new HashSet<>();
    int left = maxTokens;
    for (Remark reply : replies) {
      for (Attachment file : read(reply).reversed()) {
        int tokens = PromptTokens.of(file);
        if (tokens <= left && kept.size() < Attachment.MAX_COUNT && kept.add(file)) {
          left -= tokens;
        }
        if (kept.contains(file)) {
          files.computeIfAbsent(reply.key(), _ -> new ArrayList<>()).addFirst(file);
        }
      }
    }
    return files;
  }

  /** Links are left out, so that a tool cannot make another member's provider fetch an address. */
  private List<Attachment> read(Remark reply) {
    SessionId session = reply.session().orElseThrow();
    return journals.eventsOf(new MessageContext.MessageRef(session, reply.key())).stream()
        .flatMap(
            it ->
                it instanceof SessionEvent.Replied replied
                        && replied.outcome() instanceof Outcome.Succeeded ok
                    ? Stream.of(ok)
                    : Stream.empty())
        .map(it -> Blocking.await(blobs.resolve(session.tenant(), it)))
        .flatMap(it -> Attachment.listOf(it.result().path(Attachment.FIELD)).stream())
        .filter(it -> it.data().isPresent())
        .toList();
  }
}
