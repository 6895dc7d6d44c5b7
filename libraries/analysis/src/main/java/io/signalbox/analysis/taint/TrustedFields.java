package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Stream;

/**
 * The values that a tool's {@code trustedFields} select in its own JSON. They are resolved before
 * any text is parsed, so no text can pose as such a field.
 */
final class TrustedFields {
  private static final int MAX_DEPTH = 12;

  /** Nodes are compared by identity, because another field may have an equal value. */
  private final IdentityHashMap<JsonNode, String> names = new IdentityHashMap<>();

  TrustedFields(JsonNode result, List<String> paths) {
    paths.forEach(it -> resolve(result, it, true, 0));
  }

  boolean contains(JsonNode value) {
    return names.containsKey(value);
  }

  boolean contains(String name, JsonNode value) {
    return name.equals(names.get(value));
  }

  /**
   * A path begins at the outermost objects that have its first name. A namesake further inside,
   * such as a custom field of the same record, may have another author.
   */
  private void resolve(JsonNode node, String path, boolean mayBeWrapped, int depth) {
    String[] parts = path.split("\\.", 2);
    if (node.has(path)) {
      JsonNode value = node.get(path);
      (value.isArray() ? value.valueStream() : Stream.of(value)).forEach(it -> names.put(it, path));
    } else if (node.has(parts[0])) {
      resolve(node.get(parts[0]), parts[1], false, depth + 1);
    } else if (depth < MAX_DEPTH && (mayBeWrapped || node.isArray())) {
      node.forEach(it -> resolve(it, path, mayBeWrapped, depth + 1));
    }
  }
}
