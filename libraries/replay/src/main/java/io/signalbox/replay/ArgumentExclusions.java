package io.signalbox.replay;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.GlobPattern;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Removes the values that a user has excluded, and notes which exclusions have matched. An
 * exclusion is {@code TOOL:/PATH}, or {@code TOOL} for all of its arguments. Thread-safe.
 */
final class ArgumentExclusions {
  private final List<String> exclusions;
  private final Set<String> matched = ConcurrentHashMap.newKeySet();

  ArgumentExclusions(List<String> exclusions) {
    this.exclusions = List.copyOf(exclusions);
  }

  /** Returns the arguments of a tool, or the final answer, without the excluded values. */
  JsonNode apply(String tool, JsonNode value) {
    JsonNode rest = value;
    for (String it : exclusions) {
      int path = it.contains(":/") ? it.indexOf(":/") : it.length();
      String pattern = it.substring(0, path);
      // A wildcard stands for tools, and must not silence the answer or the order by accident.
      boolean isTool = !tool.equals(TextDifference.ANSWER) && !tool.equals(TextDifference.ORDER);
      if (isTool ? GlobPattern.matches(pattern, tool) : pattern.equals(tool)) {
        rest = remove(it, JsonPointer.compile(it.substring(Math.min(path + 1, it.length()))), rest);
      }
    }
    return rest;
  }

  /** Returns whether the member with this name is excluded, alone or with all the others. */
  boolean excludes(String tool, String name) {
    return !apply(tool, Json.object().put(name, true)).has(name);
  }

  /** An excluded item of a list keeps its place, so that the other items keep theirs. */
  private JsonNode remove(String exclusion, JsonPointer path, JsonNode value) {
    if (path.matches()) {
      matched.add(exclusion);
      return Json.object();
    }
    String name = path.getMatchingProperty();
    if (value.isArray()) {
      ArrayNode items = Json.MAPPER.createArrayNode();
      for (int i = 0; i < value.size(); i++) {
        boolean isMeant = name.equals("*") || path.getMatchingIndex() == i;
        items.add(isMeant ? remove(exclusion, path.tail(), value.get(i)) : value.get(i));
      }
      return items;
    }
    ObjectNode members = Json.object();
    value.forEachEntry(
        (key, member) -> {
          boolean isMeant = name.equals("*") || name.equals(key);
          members.set(key, isMeant ? remove(exclusion, path.tail(), member) : member);
          if (isMeant && path.tail().matches()) {
            members.remove(key);
          }
        });
    return value.isObject() ? members : value;
  }

  /** Returns the exclusions that have removed a value so far, or else those that have not. */
  List<String> list(boolean hasMatched) {
    return exclusions.stream().filter(it -> matched.contains(it) == hasMatched).toList();
  }
}
