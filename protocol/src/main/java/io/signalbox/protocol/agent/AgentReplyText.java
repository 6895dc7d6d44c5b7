package io.signalbox.protocol.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.blob.BlobExternalizer;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The text of an agent's reply. A model can write part of its answer together with a tool call. A
 * run gets such texts beside the final {@code message}, because workflows branch on that message. A
 * caller who talks to the agent directly gets one text.
 */
public final class AgentReplyText {
  /** The field of a reply that lists the texts which came with tool calls. */
  public static final String EARLIER = "earlierText";

  /** Marks a reply to another agent, or the result of a crew, that may repeat sensitive data. */
  public static final String SENSITIVE = "sensitive";

  private AgentReplyText() {}

  /** Joins the texts of one reply. */
  public static String join(Stream<String> texts) {
    return texts.filter(it -> !it.isEmpty()).collect(Collectors.joining("\n\n"));
  }

  /** Returns the texts that preceded the reply's message. The blobs must have been loaded. */
  public static List<String> earlier(JsonNode reply) {
    return flatten(reply.path(EARLIER)).toList();
  }

  /** The list of the agent that was handed the turn is nested if it was stored as a blob. */
  private static Stream<String> flatten(JsonNode texts) {
    return texts.isArray()
        ? texts.valueStream().flatMap(AgentReplyText::flatten)
        : Stream.ofNullable(texts.textValue());
  }

  /**
   * Returns the reply with all its texts in {@code message}, separated by blank lines. A structured
   * reply is unchanged, because its message is JSON, and so is one whose texts are still in blobs.
   */
  public static JsonNode joined(JsonNode reply) {
    if (!(reply instanceof ObjectNode object)
        || !reply.has(EARLIER)
        || reply.has("data")
        || !BlobExternalizer.findReferences(List.of(reply.path(EARLIER), reply.path("message")))
            .isEmpty()) {
      return reply;
    }
    String text =
        join(Stream.concat(earlier(reply).stream(), Stream.of(reply.path("message").asText())));
    return object.deepCopy().put("message", text).without(EARLIER);
  }
}
