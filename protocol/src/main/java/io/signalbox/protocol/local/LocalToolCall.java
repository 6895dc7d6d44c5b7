package io.signalbox.protocol.local;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A tool call in a model's reply that the client executes itself.
 *
 * @param id the id that the client sees; it may be empty or repeated
 * @param arguments always an object; the text of a free-form call is {@code {"input": TEXT}}
 * @param workingDirectory the client's working directory, if the request shows it
 * @param defect the reason that the arguments cannot be judged; such a call is denied if a rule
 *     names its tool
 * @param namespace the group of tools that the call names beside its tool
 * @param schema the JSON Schema with which the request offers the tool; an edit must match it
 */
public record LocalToolCall(
    String id,
    String name,
    JsonNode arguments,
    Optional<TaintEvidence> taint,
    Optional<String> workingDirectory,
    Optional<String> defect,
    Optional<String> namespace,
    Optional<JsonNode> schema) {

  /** The value of {@code tool.kind} in policy conditions. */
  public static final String KIND = "local";

  /** The argument that holds the text of a free-form call. */
  public static final String INPUT = "input";

  /** Longer arguments are not judged. */
  public static final int MAX_ARGUMENT_CHARS = 1 << 20;

  private static final int MAX_DEPTH = 64;
  private static final int EXCERPT_CHARS = 1_000;

  /** Clients disagree on which of two equal keys counts, so neither is accepted. */
  private static final ObjectReader READER =
      UntrustedJson.STRICT_READER.with(StreamReadFeature.STRICT_DUPLICATE_DETECTION);

  /** Creates a call whose arguments are already a JSON object. */
  public static LocalToolCall of(String id, String name, JsonNode arguments) {
    return new LocalToolCall(
        id,
        name,
        arguments,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Creates a call from the JSON text that the client will parse. Blank text has no arguments. */
  public static LocalToolCall parse(String id, String name, String json) {
    if (json.length() > MAX_ARGUMENT_CHARS) {
      return tooLong(id, name, json);
    }
    try {
      JsonNode arguments = json.isBlank() ? Json.object() : READER.readTree(json);
      if (!arguments.isObject()) {
        return defective(id, name, json, "its arguments are not a JSON object");
      }
      return UntrustedJson.isDeeperThan(arguments, MAX_DEPTH)
          ? defective(id, name, json, "its arguments have more than " + MAX_DEPTH + " levels")
          : of(id, name, arguments);
    } catch (JsonProcessingException _) {
      return defective(id, name, json, "its arguments are not valid JSON, or repeat a key");
    }
  }

  /** Creates a call of a tool that takes text instead of JSON. */
  public static LocalToolCall freeForm(String id, String name, String text) {
    return text.length() > MAX_ARGUMENT_CHARS
        ? tooLong(id, name, text)
        : of(id, name, Json.object().put(INPUT, text));
  }

  /**
   * Creates a call that cannot be judged. It keeps the beginning of the text for the history.
   *
   * @param defect a clause such as "its arguments are not valid JSON"
   */
  public static LocalToolCall defective(String id, String name, String text, String defect) {
    String excerpt = text.substring(0, Math.min(text.length(), EXCERPT_CHARS));
    return of(id, name, Json.object().put(INPUT, excerpt)).withDefect(defect);
  }

  private static LocalToolCall tooLong(String id, String name, String text) {
    return defective(
        id, name, text, "its arguments are longer than " + MAX_ARGUMENT_CHARS + " characters");
  }

  /** Returns a copy with other evidence. */
  public LocalToolCall withTaint(Optional<TaintEvidence> evidence) {
    return new LocalToolCall(
        id, name, arguments, evidence, workingDirectory, defect, namespace, schema);
  }

  /** Returns a copy with another working directory. */
  public LocalToolCall withWorkingDirectory(Optional<String> directory) {
    return new LocalToolCall(id, name, arguments, taint, directory, defect, namespace, schema);
  }

  /** Returns a copy with other arguments. */
  public LocalToolCall withArguments(JsonNode other) {
    return new LocalToolCall(id, name, other, taint, workingDirectory, defect, namespace, schema);
  }

  /** Returns a copy with another namespace. */
  public LocalToolCall withNamespace(Optional<String> other) {
    return new LocalToolCall(id, name, arguments, taint, workingDirectory, defect, other, schema);
  }

  /** Returns a copy with another schema. */
  public LocalToolCall withSchema(Optional<JsonNode> other) {
    return new LocalToolCall(
        id, name, arguments, taint, workingDirectory, defect, namespace, other);
  }

  /** Returns the names by which a rule can refer to the tool: alone, and after its namespace. */
  public Stream<String> names() {
    return namespace
        .map(it -> Stream.of(name, qualifiedName(), it + "." + name))
        .orElseGet(() -> Stream.of(name));
  }

  /** Returns the name that the tool would have in an API without namespaces. */
  public String qualifiedName() {
    return namespace.map(it -> it + (it.endsWith("__") ? "" : "__") + name).orElse(name);
  }

  /** Returns whether one of its names is this one. Some clients correct case and spaces. */
  public boolean hasName(String other) {
    return names().map(String::strip).anyMatch(other::equalsIgnoreCase);
  }

  /** Returns a copy that cannot be judged. */
  public LocalToolCall withDefect(String reason) {
    return new LocalToolCall(
        id, name, arguments, taint, workingDirectory, Optional.of(reason), namespace, schema);
  }
}
