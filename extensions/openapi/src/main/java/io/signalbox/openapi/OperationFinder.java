package io.signalbox.openapi;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.signalbox.agents.tool.support.CallException;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds one operation in the text of a document, by its id or by its method and path. */
final class OperationFinder implements OpenApiSource.Visitor {
  private static final Set<String> METHODS =
      Set.of("get", "put", "post", "delete", "options", "head", "patch", "trace");
  private static final int MAX_LISTED = 20;

  private final String wanted;
  private final Map<String, String> items;
  private final Set<String> ancestors = new HashSet<>(Set.of("/paths"));
  private final Map<String, String> referencedItems = new HashMap<>();
  private final TreeSet<String> operationNames = new TreeSet<>();
  private int count;
  private String path = "";
  private String item = "";
  private Optional<Location> current = Optional.empty();
  private Optional<Location> found = Optional.empty();

  /**
   * The location of an operation.
   *
   * @param item the pointer to its path item
   * @param pointer the pointer to the operation
   */
  record Location(String path, String method, String item, String pointer) {
    String name() {
      return method + " " + path;
    }
  }

  private OperationFinder(String wanted, Map<String, String> items) {
    this.wanted = wanted;
    this.items = items;
    for (var place : items.keySet()) {
      for (int i = place.lastIndexOf('/'); i > 0; i = place.lastIndexOf('/', i - 1)) {
        ancestors.add(place.substring(0, i));
      }
    }
  }

  static Location find(OpenApiSource source, String id) throws CallException {
    var finder = new OperationFinder(id, Map.of());
    source.visit(finder);
    if (finder.found.isEmpty() && !finder.referencedItems.isEmpty()) {
      var secondPass = new OperationFinder(id, finder.referencedItems);
      source.visit(secondPass);
      secondPass.operationNames.addAll(finder.operationNames);
      secondPass.count += finder.count;
      finder = secondPass;
    }
    return finder.found.orElseThrow(finder::notFound);
  }

  private CallException notFound() {
    current.ifPresent(it -> remember(it.name()));
    String listed = String.join(", ", operationNames.stream().limit(MAX_LISTED).toList());
    String more = count > MAX_LISTED ? " and " + (count - MAX_LISTED) + " more" : "";
    String detail =
        "The OpenAPI document has no operation '%s'; it has %s%s.".formatted(wanted, listed, more);
    return CallException.failed("validation", 404, detail);
  }

  @Override
  public boolean shouldEnter(String pointer) {
    int last = pointer.lastIndexOf('/');
    var parent = pointer.substring(0, last);
    var name = OpenApiRefResolver.unescape(pointer.substring(last + 1));
    if (!item.isEmpty() && parent.equals(item)) {
      return METHODS.contains(name) && enterOperation(name, pointer);
    }
    boolean path = items.isEmpty() ? parent.equals("/paths") : items.containsKey(pointer);
    if (path) {
      this.path = items.getOrDefault(pointer, name);
      this.item = pointer;
    }
    return path || ancestors.contains(pointer);
  }

  private boolean enterOperation(String method, String pointer) {
    current.ifPresent(it -> remember(it.name()));
    var location = new Location(path, method.toUpperCase(Locale.ROOT), item, pointer);
    current = Optional.of(location);
    if (normalize(location.name()).equals(normalize(wanted))) {
      found = current;
    }
    return true;
  }

  /** Removes the names of path parameters, which do not affect matching. */
  private static String normalize(String methodAndPath) {
    var parts = methodAndPath.strip().split("\\s+", 2);
    return parts.length < 2
        ? methodAndPath
        : parts[0].toUpperCase(Locale.ROOT) + " " + parts[1].replaceAll("\\{[^{}]*}", "{}");
  }

  private void remember(String name) {
    count++;
    operationNames.add(name);
    if (operationNames.size() > MAX_LISTED) {
      operationNames.pollLast();
    }
  }

  @Override
  public void visitValue(String pointer, JsonParser parser) throws IOException {
    if (parser.currentToken() != JsonToken.VALUE_STRING) {
      return;
    }
    if (pointer.equals(item + "/$ref")) {
      OpenApiRefResolver.pointer(parser.getText()).ifPresent(it -> referencedItems.put(it, path));
    }
    if (current.isPresent() && pointer.equals(current.get().pointer() + "/operationId")) {
      if (parser.getText().equals(wanted)) {
        found = current;
      }
      remember(parser.getText());
      current = Optional.empty();
    }
  }

  @Override
  public boolean isDone() {
    return found.isPresent();
  }
}
