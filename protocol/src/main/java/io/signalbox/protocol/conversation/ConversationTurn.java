package io.signalbox.protocol.conversation;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.signalbox.protocol.Stored;
import io.signalbox.protocol.seal.Content;
import java.time.Instant;
import java.util.List;

/**
 * One journal row of a conversation, which has one fact: row n has the position {@code
 * share.position + n}.
 *
 * @param previous hex SHA-256 of the stored bytes of the turn before; empty text for the first
 */
public record ConversationTurn(Instant at, String previous, Share share, List<Fact> facts)
    implements Stored {
  public ConversationTurn {
    facts = List.copyOf(facts);
  }

  /** Facts only gain optional fields. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "fact")
  @JsonSubTypes({
    @JsonSubTypes.Type(name = "said", value = Said.class),
    @JsonSubTypes.Type(name = "conversationErased", value = Erased.class)
  })
  public sealed interface Fact {}

  /** {@code print} is the same for remarks that say the same on the same grounds. */
  public record Said(Remark remark, @Content String print) implements Fact {}

  /** All that was said is gone for good, and nothing more will be. */
  public record Erased(String by, String reason) implements Fact {}
}
