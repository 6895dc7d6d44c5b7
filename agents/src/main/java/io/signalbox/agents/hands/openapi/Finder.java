package io.signalbox.agents.hands.openapi;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.signalbox.agents.hands.kit.Setback;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds one operation in the text of a document, by its id or by its method and path. */
final class Finder implements Source.Visitor {
  private static final Set<String> METHODS =
      Set.of("get", "put", "post", "delete", "options", "head", "patch", "trace");
  private static final int TOLD = 20;

  private final String wanted;
  private final Map<String, String> items;
  private final Set<String> above = new HashSet<>(Set.of("/paths"));
  private final Map<String, String> elsewhere = new HashMap<>();
  private final TreeSet<String> known = new TreeSet<>();
  private int count;
  private String path = "";
  private String item = "";
  private Optional<Found> at = Optional.empty();
  private Optional<Found> found = Optional.empty();

  /**
   * The location of an operation.
   *
   * @param item the pointer to its path item
   * @param pointer the pointer to the operation
   */
  record Found(String path, String method, String item, String pointer) {
    String name() {
      return method + " " + path;
    }
  }

  private Finder(String wanted, Map<String, String> items) {
    this.wanted = wanted;
    this.items = items;
    for (var place : items.keySet()) {
      for (int i = place.lastIndexOf('/'); i > 0; i = place.lastIndexOf('/', i - 1)) {
        above.add(place.substring(0, i));
      }
    }
  }

  static Found find(Source source, String id) throws Setback {
    var finder = new Finder(id, Map.of());
    source.visit(finder);
    if (finder.found.isEmpty() && !finder.elsewhere.isEmpty()) {
      var further = new Finder(id, finder.elsewhere);
      source.visit(further);
      further.known.addAll(finder.known);
      further.count += finder.count;
      finder = further;
    }
    return finder.found.orElseThrow(finder::unknown);
  }

  private Setback unknown() {
    at.ifPresent(it -> know(it.name()));
    return Setback.failed(
        "validation",
        404,
        ("The OpenAPI document has no operation '%s'; it has %s%s."
                .formatted(
                    wanted,
                    String.join(", ", known.stream().limit(TOLD).toList()),
                    count > TOLD ? " and " + (count - TOLD) + " more" : ""))
            .formatted(
                wanted,
                String.join(", ", known.stream().limit(TOLD).toList()),
                count > TOLD ? " and " + (count - TOLD) + " more" : ""));
  }

  @Override
  public boolean enters(String pointer) {
    int last = pointer.lastIndexOf('/');
    var parent = pointer.substring(0, last);
    var name = Refs.unescaped(pointer.substring(last + 1));
    if (!item.isEmpty() && parent.equals(item)) {
      return METHODS.contains(name) && begins(name, pointer);
    }
    boolean path = items.isEmpty() ? parent.equals("/paths") : items.containsKey(pointer);
    if (path) {
      this.path = items.getOrDefault(pointer, name);
      this.item = pointer;
    }
    return path || above.contains(pointer);
  }

  private boolean begins(String method, String pointer) {
    at.ifPresent(it -> know(it.name()));
    var here = new Found(path, method.toUpperCase(Locale.ROOT), item, pointer);
    at = Optional.of(here);
    if (named(here.name()).equals(named(wanted))) {
      found = at;
    }
    return true;
  }

  /** Removes the names of path parameters, which do not affect matching. */
  private static String named(String methodAndPath) {
    var words = methodAndPath.strip().split("\\s+", 2);
    return words.length < 2
        ? methodAndPath
        : words[0].toUpperCase(Locale.ROOT) + " " + words[1].replaceAll("\\{[^{}]*}", "{}");
  }

  private void know(String name) {
    count++;
    known.add(name);
    if (known.size() > TOLD) {
      known.pollLast();
    }
  }

  @Override
  public void passes(String pointer, JsonParser parser) throws IOException {
    if (parser.currentToken() != JsonToken.VALUE_STRING) {
      return;
    }
    if (pointer.equals(item + "/$ref")) {
      Refs.pointer(parser.getText()).ifPresent(it -> elsewhere.put(it, path));
    }
    if (at.isPresent() && pointer.equals(at.get().pointer() + "/operationId")) {
      if (parser.getText().equals(wanted)) {
        found = at;
      }
      know(parser.getText());
      at = Optional.empty();
    }
  }

  @Override
  public boolean isDone() {
    return found.isPresent();
  }
}
