package io.signalbox.agents.guardrail.content;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A value and the way to it from the root of its document.
 *
 * @param name the name of the field, or the index in the array
 */
record ContentPosition(Optional<ContentPosition> parent, String name, JsonNode value) {
  static ContentPosition root(JsonNode document) {
    return new ContentPosition(Optional.empty(), "", document);
  }

  /** Returns the fields of an object or the elements of an array. */
  List<ContentPosition> children() {
    List<ContentPosition> children = new ArrayList<>(value.size());
    Optional<ContentPosition> self = Optional.of(this);
    if (value.isArray()) {
      value.forEach(
          it -> children.add(new ContentPosition(self, String.valueOf(children.size()), it)));
    } else {
      value.forEachEntry((key, it) -> children.add(new ContentPosition(self, key, it)));
    }
    return children;
  }

  /** Returns the positions from the top-level field down to this one. */
  List<ContentPosition> path() {
    List<ContentPosition> path = new ArrayList<>();
    for (ContentPosition it = this; it.parent.isPresent(); it = it.parent.get()) {
      path.add(it);
    }
    return path.reversed();
  }

  String pointer() {
    return path().stream()
        .map(it -> "/" + it.name.replace("~", "~0").replace("/", "~1"))
        .collect(Collectors.joining());
  }

  /** Returns the name in lower case without underscores, because Gemini takes both spellings. */
  String key() {
    return key(name);
  }

  static String key(String name) {
    return name.replace("_", "").toLowerCase(Locale.ROOT);
  }

  /** Returns the {@code type} of an object, or an empty string. */
  String type() {
    return value.path("type").asText();
  }

  /** Describes only the place, so that no content reaches a log. */
  @Override
  public String toString() {
    return pointer();
  }
}
