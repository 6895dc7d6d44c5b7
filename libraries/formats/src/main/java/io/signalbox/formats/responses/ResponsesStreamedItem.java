package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.wire.StreamDecoder;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One output item while its events arrive. Instances are not thread-safe. */
final class ResponsesStreamedItem {
  /** The text of one part, or the input of a call, so far. */
  private record Piece(String type, StringBuilder text) {}

  private final SortedMap<Integer, Piece> summary = new TreeMap<>();
  private final SortedMap<Integer, Piece> content = new TreeMap<>();
  private final StringBuilder callInput = new StringBuilder();
  private ObjectNode item;
  private boolean done;
  private boolean clientCall;

  /** The number of characters that the listener has received. */
  private int announced;

  /** Whether the listener missed a delta, so that it must wait for the complete item. */
  private boolean missedDelta;

  private @Nullable Piece lastAnnounced;

  ResponsesStreamedItem(ObjectNode item) {
    this.item = item;
    this.clientCall = ResponsesHostedTools.isClientCall(item);
  }

  String type() {
    return string(item, "type");
  }

  boolean isDone() {
    return done;
  }

  boolean isClientCall() {
    return clientCall;
  }

  /** Returns whether the item has text or reasoning for the listener. */
  boolean isReadable() {
    return isReasoning() || type().equals("message");
  }

  private boolean isReasoning() {
    return type().equals("reasoning");
  }

  void complete(ObjectNode completed) {
    item = completed;
    done = true;
    clientCall |= ResponsesHostedTools.isClientCall(completed);
    summary.clear();
    content.clear();
    callInput.setLength(0);
  }

  void appendCallInput(String delta) {
    callInput.append(delta);
  }

  /**
   * Adds text to a part.
   *
   * @param current whether all earlier items are complete, so that the listener may get the text
   */
  void appendText(
      String partType,
      int partIndex,
      String delta,
      boolean current,
      StreamDecoder.Listener listener) {
    if (done || delta.isEmpty()) {
      return;
    }
    boolean inSummary = partType.equals("summary_text");
    SortedMap<Integer, Piece> parts = inSummary ? summary : content;
    Piece piece = parts.computeIfAbsent(partIndex, _ -> new Piece(partType, new StringBuilder()));
    piece.text().append(delta);
    if (partType.equals("refusal") || (inSummary && !content.isEmpty())) {
      return;
    }
    missedDelta |= !current || parts.lastKey() != partIndex || (!inSummary && !summary.isEmpty());
    if (!missedDelta) {
      boolean separate = isReasoning() && lastAnnounced != null && !lastAnnounced.equals(piece);
      announce(separate ? ResponsesReasoning.PART_SEPARATOR + delta : delta, listener);
      lastAnnounced = piece;
    }
  }

  /** Gives the listener whatever the complete item holds beyond the deltas that it received. */
  void announceRest(StreamDecoder.Listener listener) {
    String text =
        isReasoning()
            ? ResponsesReasoning.text(item)
            : ResponsesReplyReader.messageBlocks(item).stream()
                .map(it -> it instanceof ContentBlock.Text part ? part.text() : "")
                .collect(Collectors.joining());
    if (text.length() > announced) {
      announce(text.substring(announced), listener);
    }
    if (isReasoning()) {
      ResponsesReasoning.read(item).ifPresent(listener::onReasoningEnd);
    }
  }

  private void announce(String text, StreamDecoder.Listener listener) {
    announced += text.length();
    if (isReasoning()) {
      listener.onReasoning(text);
    } else {
      listener.onText(text);
    }
  }

  /** Returns the item with everything that has arrived. */
  ObjectNode toJson() {
    ObjectNode assembled = shallowCopy(item);
    writeParts(assembled, "summary", summary);
    writeParts(assembled, "content", content);
    if (!callInput.isEmpty()) {
      assembled.put(
          type().equals("custom_tool_call") ? "input" : "arguments", callInput.toString());
    }
    return assembled;
  }

  private static void writeParts(ObjectNode item, String field, SortedMap<Integer, Piece> pieces) {
    if (!pieces.isEmpty()) {
      ArrayNode parts = item.putArray(field);
      for (Piece piece : pieces.values()) {
        parts.add(
            typed(piece.type())
                .put(ResponsesEventWriter.textField(piece.type()), piece.text().toString()));
      }
    }
  }
}
