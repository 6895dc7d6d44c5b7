package io.signalbox.http.rest.reference;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.reference.ReferenceGraph;
import io.signalbox.protocol.reference.ResourceId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The users of a resource as one caller may see them.
 *
 * @param items the uses by resources that the caller may read, up to {@link #MAX_ITEMS}
 * @param omitted the number of further such uses
 * @param hidden the number of users that the caller may not read
 */
record ResourceUsers(List<Item> items, int omitted, int hidden) {
  static final int MAX_ITEMS = 1000;
  private static final int MAX_NAMED = 5;

  /** One use. {@code field} is a JSON pointer into the user's definition. */
  record Item(String kind, String name, String field) {}

  static ResourceUsers of(List<ReferenceGraph.Use> uses, Predicate<ResourceId> isReadable) {
    List<Item> readable =
        uses.stream()
            .filter(it -> isReadable.test(it.user()))
            .map(it -> new Item(it.user().kind(), it.user().name(), it.reference().pointer()))
            .distinct()
            .toList();
    long hidden =
        uses.stream().map(ReferenceGraph.Use::user).distinct().filter(isReadable.negate()).count();
    List<Item> listed = readable.stream().limit(MAX_ITEMS).toList();
    return new ResourceUsers(listed, Math.max(0, readable.size() - MAX_ITEMS), (int) hidden);
  }

  boolean isEmpty() {
    return items.isEmpty() && hidden == 0;
  }

  /** Returns the uses under the given field, and the counts that are not zero. */
  ObjectNode toJson(String field) {
    ObjectNode json = Json.object().set(field, Json.tree(items));
    if (omitted > 0) {
      json.put("omitted", omitted);
    }
    return hidden > 0 ? json.put("hidden", hidden) : json;
  }

  /** Names the first users for a message, and counts the others. */
  String describe() {
    var names = items.stream().map(it -> "the " + new ResourceId(it.kind(), it.name()).describe());
    List<String> all = names.distinct().toList();
    List<String> parts = new ArrayList<>(all.stream().limit(MAX_NAMED).toList());
    if (all.size() > MAX_NAMED) {
      parts.add((omitted > 0 ? "at least " : "") + (all.size() - MAX_NAMED) + " more");
    }
    if (hidden > 0) {
      parts.add(hidden + (hidden == 1 ? " resource" : " resources") + " that you may not read");
    }
    String last = parts.removeLast();
    return parts.isEmpty() ? last : String.join(", ", parts) + " and " + last;
  }
}
