package io.signalbox.protocol.conversation;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.seal.Content;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Something said in a conversation.
 *
 * @param key the same for every attempt to say it, so that it is there once
 * @param kind {@code say} by a workflow or a person; {@code reply} or {@code handoff} by a member
 *     in its turn; {@code ask}, {@code tell} and {@code answer} between two members
 * @param vouched the beginning of what somebody trusted wrote of it
 * @param session whose journal has, under {@code key}, how it came about
 * @param sensitive whether its speaker had read what is nobody's business outside
 */
public record Remark(
    String key,
    String kind,
    String by,
    Optional<String> to,
    @Content String text,
    Optional<JsonNode> data,
    @Content String vouched,
    Optional<SessionId> session,
    boolean sensitive) {
  private static final int LONGEST_VOUCHED = 4_000;

  /** By a workflow or a person. */
  public static Remark say(
      String key, String by, Optional<String> to, String text, String vouched) {
    return new Remark(
        key,
        "say",
        by,
        to,
        text,
        Optional.empty(),
        vouched.substring(0, Math.min(vouched.length(), LONGEST_VOUCHED)),
        Optional.empty(),
        false);
  }

  /** Whether it passed between two members, and the others do not hear it. */
  public boolean aside() {
    return Set.of("ask", "tell", "answer").contains(kind);
  }

  /** Which of these words stand in it. */
  public List<String> mentions(List<String> words) {
    return words.stream().filter(text::contains).toList();
  }
}
