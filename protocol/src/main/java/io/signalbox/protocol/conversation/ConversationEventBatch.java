package io.signalbox.protocol.conversation;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.signalbox.protocol.JournalDeletion;
import io.signalbox.protocol.Stored;
import io.signalbox.protocol.encryption.ErasableContent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One journal row of a conversation. A row holds one event, so row n has the position {@code
 * share.position + n}.
 *
 * @param previous the hex SHA-256 of the previous row's stored bytes; empty for the first row
 */
public record ConversationEventBatch(Instant at, String previous, Share share, List<Event> facts)
    implements Stored {
  public ConversationEventBatch {
    facts = List.copyOf(facts);
  }

  /** A conversation event. Released events may only gain optional fields. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "fact")
  @JsonSubTypes({
    @JsonSubTypes.Type(name = "said", value = Said.class),
    @JsonSubTypes.Type(name = "conversationErased", value = Erased.class)
  })
  public sealed interface Event {}

  /**
   * A remark was added. {@code print} is a digest that is equal for remarks with the same text and
   * evidence.
   */
  public record Said(Remark remark, @ErasableContent String print) implements Event {}

  /**
   * The conversation's content was permanently erased, and it accepts no more remarks.
   *
   * @param deletion present if the earlier rows are deleted too
   */
  public record Erased(String by, String reason, Optional<JournalDeletion> deletion)
      implements Event {
    @JsonCreator
    public Erased {}
  }

  /** Returns whether this row deletes all earlier rows. */
  public boolean deletesJournal() {
    return facts.getFirst() instanceof Erased it && it.deletion().isPresent();
  }
}
