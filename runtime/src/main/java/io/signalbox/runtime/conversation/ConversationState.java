package io.signalbox.runtime.conversation;

import io.signalbox.protocol.conversation.ConversationTurn;
import io.signalbox.protocol.conversation.Conversations;
import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.conversation.Share;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * The state that a conversation needs in order to append. It holds none of the text.
 *
 * @param prints the digests of all remarks
 * @param repeating the digests of the remarks repeated since the last new one
 */
record ConversationState(
    String digest,
    Share share,
    PMap<String, Conversations.Placed> placed,
    PSet<String> prints,
    PSet<String> repeating,
    boolean erased) {
  static final ConversationState EMPTY =
      new ConversationState(
          "",
          Share.NOTHING,
          HashTreePMap.empty(),
          HashTreePSet.empty(),
          HashTreePSet.empty(),
          false);

  ConversationState after(ConversationTurn turn, String head) {
    if (!(turn.facts().getFirst() instanceof ConversationTurn.Said(Remark remark, String print))) {
      return new ConversationState(head, share, EMPTY.placed, EMPTY.prints, EMPTY.repeating, true);
    }
    boolean news = !prints.contains(print);
    boolean counts = !news && !remark.aside();
    var place =
        new Conversations.Placed(
            turn.share().position() + placed.size() + 1, counts && repeating.contains(print));
    return new ConversationState(
        head,
        turn.share(),
        placed.plus(remark.key(), place),
        prints.plus(print),
        news ? EMPTY.repeating : repeating.plus(print),
        erased);
  }
}
