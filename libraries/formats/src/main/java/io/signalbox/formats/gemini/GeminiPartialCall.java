package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Assembles a function call that Vertex AI streams in pieces. The first piece has the name, each
 * entry of {@code partialArgs} adds a value at a JSON path, and a piece without {@code
 * willContinue} ends the call. Instances are not thread-safe.
 */
final class GeminiPartialCall {
  private static final String CALL = "functionCall";
  private static final String PIECES = "partialArgs";
  private static final String CONTINUES = "willContinue";
  private static final int MAX_DEPTH = 100;
  private static final int MAX_QUOTED_PATH = 200;

  /** One step of a path: a bare name, an index, or a name in quotes that has no escapes. */
  private static final Pattern STEP =
      Pattern.compile("\\.([^.\\[]+)|\\[(\\d{1,9})]|\\['([^'\\\\]*)']|\\[\"([^\"\\\\]*)\"]");

  private final ObjectNode annotations = Json.object();
  private final ObjectNode call = Json.object();

  /** Strings are kept as builders, so that appending to a long one does not copy it. */
  private final ObjectNode arguments = Json.object();

  private final Set<String> unfinishedPaths = new HashSet<>();
  private boolean isOpen = true;

  /** Reports pieces that do not add up to a call. */
  static final class InvalidPieceException extends Exception {
    InvalidPieceException(String problem) {
      super("The partialArgs of a function call cannot be assembled, because " + problem + ".");
    }
  }

  /** Returns whether the value of {@code functionCall} is only a piece of a call. */
  static boolean isPiece(JsonNode call) {
    return GeminiFields.get(call, CONTINUES).asBoolean()
        || !GeminiFields.get(call, PIECES).isEmpty();
  }

  boolean isOpen() {
    return isOpen;
  }

  /** Adds the next part that has a {@code functionCall}. */
  void add(JsonNode part) throws InvalidPieceException {
    JsonNode piece = GeminiFields.get(part, CALL);
    boolean isNamed = !piece.path("name").asText().isEmpty();
    if (!call.has("name") && !isNamed) {
      throw new InvalidPieceException("the first piece does not name the function");
    }
    if (call.has("name")
        && isNamed
        && !(call.has("id") && call.get("id").equals(piece.get("id")))) {
      throw new InvalidPieceException("another call began before this one ended");
    }
    copyExcept(part, Set.of(CALL), annotations);
    copyExcept(piece, Set.of(PIECES, CONTINUES, "args"), call);
    piece.path("args").forEachEntry((name, value) -> arguments.set(name, value.deepCopy()));
    for (JsonNode argument : GeminiFields.list(GeminiFields.get(piece, PIECES))) {
      addArgument(argument);
    }
    isOpen = GeminiFields.get(piece, CONTINUES).asBoolean();
  }

  /** Ends the call because the model has stopped by itself. */
  void close() throws InvalidPieceException {
    if (!unfinishedPaths.isEmpty()) {
      throw invalid(unfinishedPaths.iterator().next(), "has no last piece");
    }
    isOpen = false;
  }

  /** Returns the call as one part. A call that has not ended keeps {@code willContinue}. */
  ObjectNode toJson() {
    ObjectNode whole = call.deepCopy().set("args", withStrings(arguments));
    return annotations.deepCopy().set(CALL, isOpen ? whole.put(CONTINUES, true) : whole);
  }

  private static void copyExcept(JsonNode from, Set<String> names, ObjectNode to) {
    from.forEachEntry(
        (name, value) -> {
          if (!names.contains(GeminiFields.camelCase(name))
              && !value.isNull()
              && !"".equals(value.textValue())) {
            to.set(name, value);
          }
        });
  }

  private void addArgument(JsonNode argument) throws InvalidPieceException {
    String path = GeminiFields.get(argument, "jsonPath").asText();
    if (GeminiFields.get(argument, CONTINUES).asBoolean()) {
      unfinishedPaths.add(path);
    } else {
      unfinishedPaths.remove(path);
    }
    for (Map.Entry<String, JsonNode> field : argument.properties()) {
      JsonNode value = field.getValue();
      switch (GeminiFields.camelCase(field.getKey())) {
        case "jsonPath", CONTINUES -> {}
        case "nullValue" -> set(path, NullNode.getInstance());
        case "stringValue" -> set(path, growing(new StringBuilder(value.asText())));
        case "numberValue", "boolValue" -> set(path, value);
        default -> throw invalid(path, "has the unknown field " + field.getKey());
      }
    }
  }

  private static JsonNode growing(StringBuilder text) {
    return new POJONode(text);
  }

  private void set(String path, JsonNode value) throws InvalidPieceException {
    List<JsonNode> steps = parse(path);
    JsonNode parent = arguments;
    for (int i = 0; i < steps.size() - 1; i++) {
      JsonNode empty = steps.get(i + 1).isInt() ? arguments.arrayNode() : Json.object();
      parent = putIfAbsent(parent, steps.get(i), empty, path).orElse(empty);
    }
    Optional<JsonNode> earlier = putIfAbsent(parent, steps.getLast(), value, path);
    if (earlier.isEmpty()) {
      return;
    }
    if (earlier.get() instanceof POJONode start
        && start.getPojo() instanceof StringBuilder text
        && value instanceof POJONode more) {
      text.append(more.getPojo());
    } else if (!earlier.get().equals(value)) {
      throw invalid(path, "has two values");
    }
  }

  /** Returns the value that is already there, if any. An array can only grow at its end. */
  private static Optional<JsonNode> putIfAbsent(
      JsonNode parent, JsonNode step, JsonNode value, String path) throws InvalidPieceException {
    if (parent instanceof ObjectNode object && step.isTextual()) {
      return Optional.ofNullable(object.putIfAbsent(step.textValue(), value));
    }
    if (!(parent instanceof ArrayNode array) || !step.isInt() || step.intValue() > array.size()) {
      throw invalid(path, "does not fit the earlier arguments");
    }
    Optional<JsonNode> earlier = Optional.ofNullable(array.get(step.intValue()));
    if (earlier.isEmpty()) {
      array.add(value);
    }
    return earlier;
  }

  /** Returns the names and indexes of a path such as {@code $.stops[0]['zip code']}. */
  private static List<JsonNode> parse(String path) throws InvalidPieceException {
    List<JsonNode> steps = new ArrayList<>();
    Matcher step = STEP.matcher(path);
    for (int at = 1; steps.isEmpty() || at < path.length(); at = step.end()) {
      if (!path.startsWith("$")
          || steps.size() == MAX_DEPTH
          || !step.region(at, path.length()).lookingAt()) {
        throw invalid(path, "is not a supported path");
      }
      String quoted = step.group(3) != null ? step.group(3) : step.group(4);
      steps.add(
          step.group(2) != null
              ? IntNode.valueOf(Integer.parseInt(step.group(2)))
              : TextNode.valueOf(step.group(1) != null ? step.group(1) : quoted));
    }
    return steps;
  }

  private static InvalidPieceException invalid(String path, String problem) {
    return new InvalidPieceException(
        "\"" + path.substring(0, Math.min(path.length(), MAX_QUOTED_PATH)) + "\" " + problem);
  }

  private static JsonNode withStrings(JsonNode value) {
    if (value instanceof ObjectNode object) {
      ObjectNode copy = Json.object();
      object.forEachEntry((name, it) -> copy.set(name, withStrings(it)));
      return copy;
    }
    if (value instanceof ArrayNode array) {
      ArrayNode copy = array.arrayNode();
      array.forEach(it -> copy.add(withStrings(it)));
      return copy;
    }
    return value instanceof POJONode text ? TextNode.valueOf(text.getPojo().toString()) : value;
  }
}
