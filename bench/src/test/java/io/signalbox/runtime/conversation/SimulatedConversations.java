package io.signalbox.runtime.conversation;

import io.signalbox.bench.simulation.SimulatedCluster;
import io.signalbox.engine.run.state.ConversationProgress;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.conversation.ConversationEventBatch;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.conversation.ConversationStore;
import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.conversation.Share;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Stands in for {@link ConversationService} and its entities, with their real state. */
public final class SimulatedConversations implements ConversationStore {
  private final SimulatedCluster cluster;
  private final Map<ConversationId, Conversation> conversations = new HashMap<>();

  private static final class Conversation {
    final Share share;
    final List<Entry> entries = new ArrayList<>();
    ConversationState state = ConversationState.EMPTY;

    Conversation(Share share) {
      this.share = share;
    }
  }

  public SimulatedConversations(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns an action that puts back the conversations as they are now. */
  public Runnable backUp() {
    Map<ConversationId, Conversation> stored = new HashMap<>();
    conversations.forEach(
        (id, it) -> {
          var copy = new Conversation(it.share);
          copy.entries.addAll(it.entries);
          copy.state = it.state;
          stored.put(id, copy);
        });
    return () -> {
      conversations.clear();
      conversations.putAll(stored);
    };
  }

  private Conversation find(ConversationId id) {
    Conversation known = conversations.get(id);
    if (known != null) {
      return known;
    }
    Share share =
        ConversationProgress.share(id.run(), cluster.run(id.run().id()).state(), id.name());
    var created = new Conversation(share);
    if (share.position() > 0) {
      var source = new ConversationId(new RunId(id.run().tenant(), share.run()), id.name());
      created.entries.addAll(readAfter(source, 0, (int) share.position()));
    }
    conversations.put(id, created);
    return created;
  }

  @Override
  public AppendResult append(ConversationId id, Remark remark, String evidence) {
    Conversation it = find(id);
    if (!it.state.placed().containsKey(remark.key())) {
      var said =
          new ConversationEventBatch.Said(remark, ConversationService.digest(remark, evidence));
      var batch = new ConversationEventBatch(cluster.queue.instant(), "", it.share, List.of(said));
      it.state = it.state.apply(batch, "");
      it.entries.add(new Entry(it.entries.size() + 1L, batch.at(), remark));
    }
    return Objects.requireNonNull(it.state.placed().get(remark.key()));
  }

  @Override
  public List<Entry> readAfter(ConversationId id, long position, int limit) {
    return find(id).entries.stream().skip(position).limit(limit).toList();
  }

  @Override
  public long lastPosition(ConversationId id) {
    return find(id).entries.size();
  }
}
