package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Assembles a response from its chunks. Each chunk has the form of a whole response and holds the
 * next parts of each candidate. The stream has no final event besides the finish reason.
 */
final class GeminiStreamDecoder implements StreamDecoder {
  /** The fields of a candidate whose lists continue from chunk to chunk. */
  private static final Set<String> CONTINUED =
      Set.of("citationMetadata", "groundingMetadata", "logprobsResult");

  private final ObjectNode fields = Json.object();
  private final SortedMap<Integer, Candidate> candidates = new TreeMap<>();
  private final GeminiModelTurnReader live = new GeminiModelTurnReader(new GeminiCallIds(""));
  private boolean onlyTextSoFar = true;
  private Optional<JsonNode> error = Optional.empty();

  private record Part(ObjectNode fields, StringBuilder text, Optional<GeminiPartialCall> pieces) {
    boolean isContinuedBy(JsonNode next) {
      boolean isThought = GeminiParts.isThought(fields);
      return fields.has("text")
          && GeminiParts.kind(fields).equals("text")
          && next.has("text")
          && next.size() == (next.has("thought") ? 2 : 1)
          && isThought == GeminiParts.isThought(next)
          && !(isThought && GeminiSignatures.of(fields).isPresent());
    }

    ObjectNode toJson() {
      if (pieces.isPresent()) {
        return pieces.get().toJson();
      }
      return text.isEmpty() ? fields.deepCopy() : fields.deepCopy().put("text", text.toString());
    }
  }

  /** The open call is the one whose further pieces are awaited. There is at most one. */
  private record Candidate(
      ObjectNode fields, List<Part> parts, Deque<GeminiPartialCall> openCall) {}

  @Override
  public Release accept(String type, JsonNode data, Listener listener) {
    if (data.isArray()) {
      return data.valueStream()
          .map(it -> accept(type, it, listener))
          .reduce(Release.NOW, BinaryOperator.maxBy(Comparator.naturalOrder()));
    }
    if (data.hasNonNull("error")) {
      error = Optional.of(data);
      return Release.NEVER;
    }
    if (!data.isObject()) {
      return Release.NEVER;
    }
    data.forEachEntry(
        (name, value) -> {
          if (name.equals("usageMetadata") && fields.get(name) instanceof ObjectNode usage) {
            value.forEachEntry(usage::set);
          } else if (!name.equals("candidates") && !value.isNull()) {
            fields.set(name, value.deepCopy());
          }
        });
    boolean isHeld = false;
    for (JsonNode chunk : GeminiFields.list(data.path("candidates"))) {
      try {
        isHeld |= acceptCandidate(chunk, listener);
      } catch (GeminiPartialCall.InvalidPieceException e) {
        ObjectNode cause = Json.object().put("code", 502).put("message", e.getMessage());
        error = Optional.of(Json.object().set("error", cause));
        return Release.NEVER;
      }
    }
    return isHeld || isComplete() ? Release.AFTER_JOURNAL : Release.NOW;
  }

  /** Returns whether the chunk has a function call or a finish reason. */
  private boolean acceptCandidate(JsonNode chunk, Listener listener)
      throws GeminiPartialCall.InvalidPieceException {
    int index = chunk.path("index").asInt();
    Candidate candidate =
        candidates.computeIfAbsent(
            index, _ -> new Candidate(Json.object(), new ArrayList<>(), new ArrayDeque<>()));
    chunk.forEachEntry((name, value) -> merge(candidate.fields(), name, value));
    boolean isHeld = !GeminiProviderCodec.finishReason(chunk).isEmpty();
    for (JsonNode written : GeminiFields.list(chunk.path("content").path("parts"))) {
      if (written instanceof ObjectNode part) {
        isHeld |= GeminiFields.get(part, "functionCall").isObject();
        if (!appendCallPiece(candidate, part)) {
          append(candidate.parts(), part);
        }
        // Other parts are written after the stream, so whatever follows them must wait too.
        onlyTextSoFar &= index != 0 || GeminiParts.kind(part).equals("text");
        if (index == 0 && onlyTextSoFar) {
          live.read(part, listener);
        }
      }
    }
    if (!candidate.openCall().isEmpty() && GeminiProviderCodec.finishReason(chunk).equals("STOP")) {
      candidate.openCall().remove().close();
    }
    return isHeld;
  }

  /** Returns whether the part belongs to a function call that is streamed in pieces. */
  private static boolean appendCallPiece(Candidate candidate, ObjectNode part)
      throws GeminiPartialCall.InvalidPieceException {
    JsonNode piece = GeminiFields.get(part, "functionCall");
    if (!piece.isObject()) {
      return false;
    }
    if (candidate.openCall().isEmpty()) {
      if (!GeminiPartialCall.isPiece(piece)) {
        // An empty piece may follow a call that has already ended.
        return piece.isEmpty() && part.size() == 1;
      }
      GeminiPartialCall call = new GeminiPartialCall();
      candidate.openCall().add(call);
      candidate.parts().add(new Part(Json.object(), new StringBuilder(), Optional.of(call)));
    }
    candidate.openCall().element().add(part);
    candidate.openCall().removeIf(it -> !it.isOpen());
    return true;
  }

  private static void merge(ObjectNode candidate, String name, JsonNode value) {
    boolean isContent = name.equals("content");
    if (value.isObject() && (isContent || CONTINUED.contains(name))) {
      ObjectNode merged =
          candidate.get(name) instanceof ObjectNode it ? it : candidate.putObject(name);
      value.forEachEntry(
          (key, it) -> {
            if (isContent && key.equals("parts")) {
              merged.putArray(key);
            } else if (it instanceof ArrayNode more && merged.get(key) instanceof ArrayNode list) {
              list.addAll(more);
            } else {
              merged.set(key, it.deepCopy());
            }
          });
    } else if (!isContent && !value.isNull()) {
      candidate.set(name, value);
    }
  }

  private static void append(List<Part> parts, ObjectNode part) {
    String text = GeminiParts.text(part);
    if (!parts.isEmpty() && parts.getLast().isContinuedBy(part)) {
      parts.getLast().text().append(text);
    } else if (parts.isEmpty() || part.size() > 1 || !part.has("text") || !text.isEmpty()) {
      parts.add(new Part(part, new StringBuilder(text), Optional.empty()));
    }
  }

  @Override
  public boolean isComplete() {
    return !GeminiProviderCodec.blockReason(fields).isEmpty()
        || (!candidates.isEmpty()
            && candidates.values().stream()
                .noneMatch(it -> GeminiProviderCodec.finishReason(it.fields()).isEmpty()));
  }

  @Override
  public Optional<JsonNode> error() {
    return error;
  }

  @Override
  public ObjectNode body() {
    ObjectNode body = Json.object();
    for (Candidate candidate : candidates.values()) {
      ObjectNode json = candidate.fields().deepCopy();
      candidate
          .parts()
          .forEach(
              it -> json.withObjectProperty("content").withArrayProperty("parts").add(it.toJson()));
      body.withArrayProperty("candidates").add(json);
    }
    return body.setAll(fields.deepCopy());
  }
}
