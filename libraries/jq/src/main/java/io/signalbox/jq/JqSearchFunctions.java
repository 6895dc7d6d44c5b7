package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.Map;

/** Built-in functions that search strings, arrays and objects. */
final class JqSearchFunctions {
  static final Map<String, JqNativeFilter.Function> FUNCTIONS =
      Map.ofEntries(
          Map.entry("indices/1", (env, input, args) -> indices(env, input, args[0])),
          Map.entry("_indices/1", (env, input, args) -> indices(env, input, args[0])),
          Map.entry("index/1", (env, input, args) -> firstOrLastIndex(env, input, args[0], true)),
          Map.entry("rindex/1", (env, input, args) -> firstOrLastIndex(env, input, args[0], false)),
          Map.entry("_strindices/1", (env, input, args) -> stringIndices(env, input, args[0])),
          Map.entry("split/1", (env, input, args) -> split(env, input, args[0])),
          Map.entry("has/1", (_, input, args) -> has(input, args[0])),
          Map.entry(
              "contains/1", (env, input, args) -> JqValues.bool(contains(env, input, args[0], 0))),
          Map.entry("bsearch/1", (env, input, args) -> binarySearch(env, input, args[0])));

  static JsonNode indices(JqEnvironment env, JsonNode input, JsonNode needle) {
    if (input.isNull()) {
      return JqValues.NULL;
    }
    if (input.isTextual() && needle.isTextual()) {
      return stringIndices(env, input, needle);
    }
    if (!input.isArray()) {
      return JqIndexing.get(env, input, needle);
    }
    ArrayNode found = JqValues.newArray();
    JsonNode list = needle.isArray() ? needle : JqValues.newArray().add(needle);
    for (int i = 0; !list.isEmpty() && i + list.size() <= input.size(); i++) {
      int position = 0;
      while (position < list.size()
          && env.evaluation
              .budget()
              .ordering()
              .isEqual(input.get(i + position), list.get(position))) {
        position++;
      }
      env.evaluation.budget().chargeWork(position + 1L);
      if (position == list.size()) {
        found.add(i);
      }
    }
    return needle.isArray() && needle.isEmpty() ? JqValues.NULL : found;
  }

  private static JsonNode stringIndices(JqEnvironment env, JsonNode input, JsonNode needle) {
    if (!input.isTextual()) {
      throw JqValues.typeError(input, "cannot be searched, as it is not a string");
    }
    if (!needle.isTextual()) {
      throw JqValues.typeError(needle, "is not a string");
    }
    String text = input.textValue();
    String part = needle.textValue();
    env.evaluation.budget().chargeWork(text.length() >> 2);
    ArrayNode found = JqValues.newArray();
    int codePointOffset = 0;
    int previous = 0;
    int position = part.isEmpty() ? -1 : text.indexOf(part);
    while (position >= 0) {
      codePointOffset += text.codePointCount(previous, position);
      previous = position;
      found.add(codePointOffset);
      position = text.indexOf(part, position + 1);
    }
    return found;
  }

  private static JsonNode firstOrLastIndex(
      JqEnvironment env, JsonNode input, JsonNode needle, boolean first) {
    JsonNode found = indices(env, input, needle);
    if (!found.isArray() || found.isEmpty()) {
      return JqValues.NULL;
    }
    return found.get(first ? 0 : found.size() - 1);
  }

  static JsonNode split(JqEnvironment env, JsonNode input, JsonNode separator) {
    if (!input.isTextual() || !separator.isTextual()) {
      throw new JqErrorException("split input and separator must be strings");
    }
    JqSecretProtection.check("split", input);
    String text = input.textValue();
    String delimiter = separator.textValue();
    env.evaluation.budget().chargeWork(text.length() >> 2);
    ArrayNode parts = JqValues.newArray();
    if (text.isEmpty()) {
      return parts;
    }
    int from = 0;
    if (delimiter.isEmpty()) {
      while (from < text.length()) {
        int next = text.offsetByCodePoints(from, 1);
        env.evaluation.budget().checkArrayLength(parts.size());
        parts.add(text.substring(from, next));
        from = next;
      }
      return env.charge(parts);
    }
    for (int position = text.indexOf(delimiter);
        position >= 0;
        position = text.indexOf(delimiter, from)) {
      env.evaluation.budget().checkArrayLength(parts.size());
      parts.add(text.substring(from, position));
      from = position + delimiter.length();
    }
    return env.charge(parts.add(text.substring(from)));
  }

  private static JsonNode has(JsonNode input, JsonNode key) {
    if (input.isNull()) {
      return JqValues.bool(false);
    }
    if (input.isObject() && key.isTextual()) {
      return JqValues.bool(input.has(key.textValue()));
    }
    if (input.isArray() && key.isNumber()) {
      double position = Math.floor(key.doubleValue());
      return JqValues.bool(position >= 0 && position < input.size());
    }
    throw new JqErrorException(
        "Cannot check whether "
            + JqValues.typeName(input)
            + " has a "
            + JqValues.typeName(key)
            + " key");
  }

  private static boolean contains(JqEnvironment env, JsonNode input, JsonNode part, int depth) {
    if (depth > JqOrdering.MAX_DEPTH) {
      throw new JqErrorException("Containment check too deep");
    }
    env.evaluation.budget().chargeWork(1);
    if (input.isObject() && part.isObject()) {
      for (Map.Entry<String, JsonNode> entry : part.properties()) {
        JsonNode value = input.get(entry.getKey());
        if (value == null || !contains(env, value, entry.getValue(), depth + 1)) {
          return false;
        }
      }
      return true;
    }
    if (input.isArray() && part.isArray()) {
      for (JsonNode needle : part) {
        if (!anyContains(env, input, needle, depth + 1)) {
          return false;
        }
      }
      return true;
    }
    if (input.isTextual() && part.isTextual()) {
      env.evaluation.budget().chargeWork(input.textValue().length() >> 4);
      return input.textValue().contains(part.textValue());
    }
    if (JqValues.typeName(input).equals(JqValues.typeName(part))) {
      return env.evaluation.budget().ordering().isEqual(input, part);
    }
    if (depth > 0) {
      return false;
    }
    throw JqValues.typeError(input, part, "cannot have their containment checked");
  }

  private static boolean anyContains(
      JqEnvironment env, JsonNode input, JsonNode needle, int depth) {
    for (JsonNode value : input) {
      if (JqValues.typeName(value).equals(JqValues.typeName(needle))
          && contains(env, value, needle, depth)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the index of the value in a sorted array or, if it is absent, -1 minus its insertion
   * point.
   */
  private static JsonNode binarySearch(JqEnvironment env, JsonNode input, JsonNode needle) {
    if (!input.isArray()) {
      throw JqValues.typeError(input, "cannot be searched from");
    }
    int low = 0;
    int high = input.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = env.evaluation.budget().ordering().compare(input.get(middle), needle);
      if (order == 0) {
        return JqNumbers.of((long) middle);
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return JqNumbers.of(-1L - low);
  }
}
