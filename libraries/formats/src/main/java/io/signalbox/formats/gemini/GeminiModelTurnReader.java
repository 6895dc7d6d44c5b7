package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns the parts that a model wrote into blocks. It joins neighbouring pieces of text or thought,
 * because clients keep each chunk of a stream as a part of its own. It never throws.
 */
final class GeminiModelTurnReader {
  private final GeminiCallIds ids;
  private final List<ContentBlock> blocks = new ArrayList<>();
  private final StringBuilder text = new StringBuilder();
  private final StringBuilder thought = new StringBuilder();
  private StreamDecoder.Listener listener = StreamDecoder.Listener.NONE;

  GeminiModelTurnReader(GeminiCallIds ids) {
    this.ids = ids;
  }

  /** Reads the next part and passes its text and reasoning to the listener. */
  void read(JsonNode part, StreamDecoder.Listener output) {
    listener = output;
    String kind = GeminiParts.kind(part);
    String piece = GeminiParts.text(part);
    Optional<String> signature = GeminiSignatures.of(part);
    if (kind.equals("text") && GeminiParts.isThought(part)) {
      readThought(piece, signature);
      return;
    }
    signature.ifPresent(this::readSignature);
    if (!piece.isEmpty()) {
      endThought();
      text.append(piece);
      listener.onText(piece);
    }
    if (!kind.equals("text")) {
      endThought();
      endText();
      blocks.add(readData(kind, part));
    }
  }

  List<ContentBlock> finish() {
    listener = StreamDecoder.Listener.NONE;
    endThought();
    endText();
    return List.copyOf(blocks);
  }

  private void readThought(String piece, Optional<String> signature) {
    if (!piece.isEmpty()) {
      endText();
      thought.append(piece);
      listener.onReasoning(piece);
    }
    signature.ifPresent(this::readSignature);
  }

  private void readSignature(String signature) {
    endText();
    List<ContentBlock.Reasoning> packed = GeminiSignatures.unpack(signature);
    if (packed.isEmpty()) {
      ReasoningSignature read =
          ReasoningSignature.fromWire(ModelApi.GEMINI, GeminiFields.standardBase64(signature));
      if (read.issuer() == ModelApi.GEMINI) {
        endThought();
      }
      addReasoning(Optional.of(read));
    } else {
      // The thought parts before this one show the same reasoning, if the client kept them.
      thought.setLength(0);
      blocks.addAll(packed);
    }
  }

  private ContentBlock readData(String kind, JsonNode part) {
    JsonNode data = GeminiFields.get(part, kind);
    String name = GeminiFields.get(data, "name").asText();
    // A piece lacks arguments, so no client may execute it as a call.
    if (kind.equals("functionCall") && !name.isEmpty() && !GeminiPartialCall.isPiece(data)) {
      JsonNode arguments = GeminiFields.get(data, "args");
      String id = ids.open(GeminiFields.get(data, "id").asText(), name);
      return new ContentBlock.ToolCall(
          id, name, arguments.isMissingNode() ? "{}" : arguments.toString());
    }
    if (kind.equals("inlineData") || kind.equals("fileData")) {
      return GeminiParts.readMedia(data);
    }
    ObjectNode unsigned = part.deepCopy();
    unsigned.remove(List.of("text", GeminiFields.spelling(part, GeminiSignatures.FIELD)));
    return new ContentBlock.Native(ModelApi.GEMINI, kind, unsigned);
  }

  private void endText() {
    if (!text.isEmpty()) {
      blocks.add(new ContentBlock.Text(text.toString()));
      text.setLength(0);
    }
  }

  private void endThought() {
    if (!thought.isEmpty()) {
      addReasoning(Optional.empty());
    }
  }

  private void addReasoning(Optional<ReasoningSignature> signature) {
    ContentBlock.Reasoning block = new ContentBlock.Reasoning(thought.toString(), signature);
    thought.setLength(0);
    blocks.add(block);
    listener.onReasoningEnd(block);
  }
}
