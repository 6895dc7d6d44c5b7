package io.signalbox.agents.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.model.Chat;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Flow;

/**
 * An answer that was asked for as a stream, line by line: the events of OpenAI and Anthropic, the
 * JSON lines of Ollama.
 */
final class Pieces implements Flow.Subscriber<String> {
  private final Utterance heard;
  private final StringBuilder text = new StringBuilder();
  private final ObjectNode whole = Json.object();
  private final Map<Integer, ObjectNode> blocks = new TreeMap<>();
  private boolean begun;
  private boolean ended;
  private boolean garbled;
  private volatile boolean speaks;
  private volatile long lastAt = System.nanoTime();

  Pieces(Utterance heard) {
    this.heard = heard;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(String line) {
    text.append(line).append('\n');
    String data = line.startsWith("data:") ? line.substring("data:".length()).strip() : line;
    ended |= data.equals("[DONE]");
    try {
      if (data.startsWith("{") && Reply.json(data) instanceof ObjectNode piece) {
        long before = heard.length();
        boolean calls =
            !piece.at("/choices/0/delta/tool_calls").isEmpty()
                || !piece.at("/message/tool_calls").isEmpty()
                || piece.has("delta");
        take(piece);
        // pings, and chunks that only name the role, are no tokens
        if (calls || heard.length() > before) {
          lastAt = System.nanoTime();
          speaks = true;
        }
      }
    } catch (JsonProcessingException _) {
      // else one line of a server that answers whole all the same
      garbled |= line.startsWith("data:");
    }
  }

  private void take(ObjectNode piece) {
    JsonNode choice = piece.at("/choices/0");
    if (choice.has("delta") && !piece.hasNonNull("error")) {
      JsonNode delta = choice.get("delta");
      begun = true;
      ended |= choice.hasNonNull("finish_reason");
      heard.add(
          Chat.text(delta.path("content")),
          delta.path("reasoning_content").asText(delta.path("reasoning").asText("")));
    } else if (piece.hasNonNull("error")) {
      whole.setAll(piece);
      ended = true;
    } else if (piece.has("done")) {
      ollama(piece);
    } else {
      anthropic(piece);
    }
  }

  private void ollama(ObjectNode piece) {
    begun = true;
    ended |= piece.path("done").asBoolean();
    JsonNode part = piece.path("message");
    whole.setAll(piece.<ObjectNode>without("message"));
    ObjectNode message = whole.withObjectProperty("message");
    grow(message, part, "content", "thinking");
    part.path("tool_calls").forEach(message.withArrayProperty("tool_calls")::add);
    heard.add(part.path("content").asText(""), part.path("thinking").asText(""));
  }

  private void anthropic(ObjectNode piece) {
    int index = piece.path("index").asInt();
    switch (piece.path("type").asText()) {
      case "message_start" -> {
        begun = true;
        whole.setAll(piece.withObjectProperty("message"));
      }
      case "content_block_start" -> blocks.put(index, piece.withObjectProperty("content_block"));
      case "content_block_delta" -> {
        JsonNode delta = piece.path("delta");
        grow(
            blocks.computeIfAbsent(index, _ -> Json.object()),
            delta,
            "text",
            "thinking",
            "signature",
            "partial_json");
        heard.add(delta.path("text").asText(""), delta.path("thinking").asText(""));
      }
      case "message_delta" -> {
        whole.setAll(piece.withObjectProperty("delta"));
        piece
            .path("usage")
            .propertyStream()
            .filter(it -> !it.getValue().isNull())
            .forEach(it -> whole.withObjectProperty("usage").set(it.getKey(), it.getValue()));
      }
      case "message_stop" -> ended = true;
      default -> {} // pings, and kinds that may be added
    }
  }

  private static void grow(ObjectNode into, JsonNode part, String... names) {
    for (String name : names) {
      if (part.hasNonNull(name)) {
        into.put(name, into.path(name).asText("") + part.get(name).asText());
      }
    }
  }

  @Override
  public void onError(Throwable failure) {} // the client throws it

  @Override
  public void onComplete() {}

  /** Whether it stopped before its end: half an answer is none. */
  boolean broken() {
    return garbled || (begun && !ended);
  }

  /** Whether a token has come. */
  boolean speaks() {
    return speaks;
  }

  /** Nanoseconds since the last token, or since the beginning. */
  long silence() {
    return System.nanoTime() - lastAt;
  }

  /** As the answer would have been in one piece, or as {@link Chunks} takes it. */
  String joined() {
    for (ObjectNode block : blocks.values()) {
      if (block.has("partial_json")) {
        block.set("input", block.remove("partial_json"));
      }
      whole.withArrayProperty("content").add(block);
    }
    return whole.isEmpty() ? text.toString().strip() : whole.toString();
  }
}
