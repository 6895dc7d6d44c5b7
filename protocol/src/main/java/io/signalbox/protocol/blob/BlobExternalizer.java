package io.signalbox.protocol.blob;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Replaces large values with blob references and resolves references again. A value over the limit
 * first has its large children replaced, so that a large list next to a counter is stored once
 * however often the counter changes. If that is not enough, the whole value is replaced. Stored
 * blobs never contain references.
 */
@SuppressWarnings("ReferenceEquality") // Unchanged nodes are detected by identity.
public final class BlobExternalizer {
  /** A field below this size in bytes does not get its own blob. */
  private static final int MIN_FIELD_BYTES = 1024;

  private final int limit;
  private final Map<JsonNode, BlobReference> alreadyStored;
  private final Map<JsonNode, JsonBlob> created = new IdentityHashMap<>();
  private final Map<BlobReference, JsonBlob> blobs = new LinkedHashMap<>();

  /**
   * The value to send or store instead of the original, and the blobs that must be stored first.
   */
  public record Externalized<T>(T value, Set<JsonBlob> blobs) {}

  private BlobExternalizer(int limit, Map<JsonNode, BlobReference> alreadyStored) {
    this.limit = limit;
    this.alreadyStored = alreadyStored;
  }

  /**
   * Replaces all large values with references.
   *
   * @param limit the maximum size of an inline value in bytes of JSON
   * @param alreadyStored the values that are already stored, by identity
   */
  public static <T> Externalized<T> externalize(
      T value, int limit, Map<JsonNode, BlobReference> alreadyStored) {
    BlobExternalizer externalizer = new BlobExternalizer(limit, alreadyStored);
    T shrunk = JsonValueWalker.map(value, externalizer::shrink);
    return new Externalized<>(shrunk, new LinkedHashSet<>(externalizer.blobs.values()));
  }

  /**
   * Replaces references with their values. References that are missing from {@code values} remain.
   */
  public static <T> T resolve(T value, Map<BlobReference, JsonNode> values) {
    return values.isEmpty()
        ? value
        : resolve(value, reference -> values.getOrDefault(reference, reference.node()));
  }

  /** Replaces each reference, in order, with the result of the function. */
  public static <T> T resolve(T value, Function<BlobReference, JsonNode> replacement) {
    return JsonValueWalker.map(value, node -> replaceReferences(node, replacement));
  }

  /** Returns all references in the value. */
  public static Set<BlobReference> findReferences(Object value) {
    Set<BlobReference> found = new LinkedHashSet<>();
    JsonValueWalker.forEach(value, node -> collect(node, found));
    return found;
  }

  private static void collect(JsonNode node, Set<BlobReference> found) {
    if (node.isContainerNode()) {
      node.forEach(child -> collect(child, found));
    } else if (node.isPojo()) {
      BlobReference.of(node).ifPresent(found::add);
    }
  }

  private JsonNode shrink(JsonNode node) {
    BlobReference existing = alreadyStored.isEmpty() ? null : alreadyStored.get(node);
    if (existing != null) {
      return existing.node();
    }
    if (node.isPojo() || JsonSizeEstimator.estimate(node, limit) <= limit) {
      return node;
    }
    Map<BlobReference, JsonBlob> before = new LinkedHashMap<>(blobs);
    JsonNode shrunk = mapChildren(node, this::shrink);
    if (shrunk instanceof ObjectNode object && JsonSizeEstimator.estimate(object, limit) > limit) {
      shrunk = externalizeLargestFields(object);
    }
    if (JsonSizeEstimator.estimate(shrunk, limit) <= limit || containsReferences(node)) {
      return shrunk;
    }
    blobs.clear();
    blobs.putAll(before);
    return toReference(node);
  }

  /**
   * Replaces the largest fields until the object is small enough, so that small fields stay inline.
   */
  private ObjectNode externalizeLargestFields(ObjectNode object) {
    ObjectNode shrunk = JsonNodeFactory.instance.objectNode().setAll(object);
    List<Map.Entry<String, JsonNode>> largest =
        object.properties().stream()
            .filter(field -> JsonSizeEstimator.estimate(field.getValue(), limit) > MIN_FIELD_BYTES)
            .filter(field -> !containsReferences(field.getValue()))
            .sorted(
                Comparator.comparingLong(
                    field -> -JsonSizeEstimator.estimate(field.getValue(), limit)))
            .toList();
    for (Map.Entry<String, JsonNode> field : largest) {
      if (JsonSizeEstimator.estimate(shrunk, limit) <= limit) {
        break;
      }
      shrunk.set(field.getKey(), toReference(field.getValue()));
    }
    return shrunk;
  }

  private JsonNode toReference(JsonNode node) {
    JsonBlob blob = created.computeIfAbsent(node, JsonBlob::of);
    blobs.putIfAbsent(blob.claim(), blob);
    return blob.claim().node();
  }

  private static boolean containsReferences(JsonNode node) {
    return !findReferences(node).isEmpty();
  }

  private static JsonNode replaceReferences(
      JsonNode node, Function<BlobReference, JsonNode> value) {
    if (node.isContainerNode()) {
      return mapChildren(node, child -> replaceReferences(child, value));
    }
    return node.isPojo() ? BlobReference.of(node).map(value).orElse(node) : node;
  }

  /** Applies the function to each child. The node is copied only if a child changes. */
  static JsonNode mapChildren(JsonNode node, UnaryOperator<JsonNode> change) {
    if (node instanceof ObjectNode object) {
      ObjectNode result = object;
      for (Map.Entry<String, JsonNode> field : object.properties()) {
        JsonNode updated = change.apply(field.getValue());
        if (updated != field.getValue()) {
          result = result == object ? object.objectNode().setAll(object) : result;
          result.set(field.getKey(), updated);
        }
      }
      return result;
    }
    if (!(node instanceof ArrayNode array)) {
      return node;
    }
    ArrayNode result = array;
    for (int i = 0; i < array.size(); i++) {
      JsonNode updated = change.apply(array.get(i));
      if (updated != array.get(i)) {
        result = result == array ? array.arrayNode().addAll(array) : result;
        result.set(i, updated);
      }
    }
    return result;
  }
}
