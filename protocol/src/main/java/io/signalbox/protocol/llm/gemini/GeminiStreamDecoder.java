package io.signalbox.protocol.llm.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.wire.StreamDecoder;
import java.util.ArrayList;
import java.util.Comparator;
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

  private record Part(ObjectNode fields, StringBuilder text) {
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
      return text.isEmpty() ? fields.deepCopy() : fields.deepCopy().put("text", text.toString());
    }
  }

  private record Candidate(ObjectNode fields, List<Part> parts) {}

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
      isHeld |= acceptCandidate(chunk, listener);
    }
    return isHeld || isComplete() ? Release.AFTER_JOURNAL : Release.NOW;
  }

  /** Returns whether the chunk has a function call or a finish reason. */
  private boolean acceptCandidate(JsonNode chunk, Listener listener) {
    int index = chunk.path("index").asInt();
    Candidate candidate =
        candidates.computeIfAbsent(index, _ -> new Candidate(Json.object(), new ArrayList<>()));
    chunk.forEachEntry((name, value) -> merge(candidate.fields(), name, value));
    boolean isHeld = !GeminiProviderCodec.finishReason(chunk).isEmpty();
    for (JsonNode written : GeminiFields.list(chunk.path("content").path("parts"))) {
      if (written instanceof ObjectNode part) {
        isHeld |= GeminiFields.get(part, "functionCall").isObject();
        append(candidate.parts(), part);
        // Other parts are written after the stream, so whatever follows them must wait too.
        onlyTextSoFar &= index != 0 || GeminiParts.kind(part).equals("text");
        if (index == 0 && onlyTextSoFar) {
          live.read(part, listener);
        }
      }
    }
    return isHeld;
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
      parts.add(new Part(part, new StringBuilder(text)));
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
