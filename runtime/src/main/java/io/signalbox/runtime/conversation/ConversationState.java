package io.signalbox.runtime.conversation;

import io.signalbox.protocol.conversation.ConversationEventBatch;
import io.signalbox.protocol.conversation.ConversationStore;
import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.conversation.Share;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * The state that a conversation needs in order to append. It holds none of the text.
 *
 * @param digests the digests of all remarks
 * @param repeating the digests of the remarks repeated since the last new one
 */
record ConversationState(
    String digest,
    Share share,
    PMap<String, ConversationStore.AppendResult> placed,
    PSet<String> digests,
    PSet<String> repeating,
    boolean erased) {
  static final ConversationState EMPTY =
      new ConversationState(
          "", Share.NONE, HashTreePMap.empty(), HashTreePSet.empty(), HashTreePSet.empty(), false);

  ConversationState apply(ConversationEventBatch batch, String head) {
    if (!(batch.facts().getFirst()
        instanceof ConversationEventBatch.Said(Remark remark, String remarkDigest))) {
      return new ConversationState(head, share, EMPTY.placed, EMPTY.digests, EMPTY.repeating, true);
    }
    boolean isNew = !digests.contains(remarkDigest);
    boolean isRepeat = !isNew && !remark.privateExchange();
    var position = batch.share().position() + placed.size() + 1;
    var result =
        new ConversationStore.AppendResult(position, isRepeat && repeating.contains(remarkDigest));
    var positions = placed.plus(remark.key(), result);
    var repeats = isNew ? EMPTY.repeating : repeating.plus(remarkDigest);
    return new ConversationState(
        head, batch.share(), positions, digests.plus(remarkDigest), repeats, erased);
  }
}
