package io.signalbox.http.llm.exchange;

import io.signalbox.http.chat.FeedEvent;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.text.conversation.ReasoningMarkup;
import java.util.List;
import java.util.stream.Stream;

/**
 * Turns an agent's words into the pieces of one text that cannot be taken back. It gives out only
 * what the whole reply will begin with, whether or not a tool call follows. If the model starts
 * over, nothing is given out until the new text has passed the old one. Not thread-safe.
 */
final class StreamedAgentText {
  private final StringBuilder current = new StringBuilder();
  private String beforeCalls = "";
  private String sent = "";

  /** Returns the next piece, which may be empty. */
  String next(List<FeedEvent> events) {
    for (FeedEvent event : events) {
      if (event instanceof FeedEvent.Words it) {
        current.append(it.text());
      } else if (event instanceof FeedEvent.Discard) {
        current.setLength(0);
      } else if (event instanceof FeedEvent.ToolCalls) {
        beforeCalls = join(beforeCalls, ReasoningMarkup.withoutBlocks(current.toString()));
        current.setLength(0);
      }
    }
    // A reply keeps the outer white space and the markup of its last text, but of no earlier one.
    String certain = ReasoningMarkup.beforeTags(current.toString()).stripTrailing();
    String text = join(beforeCalls, certain.equals(certain.stripLeading()) ? certain : "");
    String piece = isContinuedBy(text) ? text.substring(sent.length()) : "";
    sent += piece;
    return piece;
  }

  /** Returns whether the text begins with everything that was given out. */
  boolean isContinuedBy(String text) {
    return text.startsWith(sent);
  }

  private static String join(String first, String second) {
    return AgentReplyText.join(Stream.of(first, second));
  }
}
