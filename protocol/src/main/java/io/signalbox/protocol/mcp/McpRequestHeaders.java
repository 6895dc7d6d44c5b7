package io.signalbox.protocol.mcp;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Writes and reads the HTTP headers in which revision 2026-07-28 repeats parts of a request. */
public final class McpRequestHeaders {
  /** The header that names the revision. */
  public static final String VERSION = "MCP-Protocol-Version";

  private static final String ANNOTATION = "x-mcp-header";
  private static final String BASE64_PREFIX = "=?base64?";
  private static final Pattern TOKEN = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");
  private static final Pattern PLAIN = Pattern.compile("([!-~]([ -~]*[!-~])?)?");
  private static final Set<String> TYPES = Set.of("string", "integer", "boolean");

  private McpRequestHeaders() {}

  /**
   * Returns the headers of a request.
   *
   * @param schema the valid input schema of the called tool, or an empty one
   */
  public static Map<String, String> of(String method, JsonNode params, JsonNode schema) {
    Map<String, String> headers = new HashMap<>(Map.of("Mcp-Method", method));
    JsonNode name = params.path(method.equals("resources/read") ? "uri" : "name");
    if (name.isTextual()) {
      headers.put("Mcp-Name", encode(name.asText()));
    }
    for (var it : mirroredArguments(schema, params.path("arguments"))) {
      if (it.getValue().isValueNode() && !it.getValue().isNull()) {
        headers.put(it.getKey(), encode(it.getValue().asText()));
      }
    }
    return headers;
  }

  /** Returns each header that the schema declares, with its argument, which may be missing. */
  public static List<Map.Entry<String, JsonNode>> mirroredArguments(
      JsonNode schema, JsonNode arguments) {
    return findAnnotated(schema, JsonPointer.empty()).entrySet().stream()
        .map(
            it ->
                Map.entry(
                    "Mcp-Param-" + it.getValue().path(ANNOTATION).asText(),
                    arguments.at(it.getKey())))
        .toList();
  }

  /** Returns whether each annotation gives a plain property a valid header name of its own. */
  public static boolean isValid(JsonNode schema) {
    long valid =
        findAnnotated(schema, JsonPointer.empty()).values().stream()
            .filter(it -> TYPES.contains(it.path("type").asText()))
            .map(it -> it.path(ANNOTATION).asText())
            .filter(TOKEN.asMatchPredicate())
            .map(it -> it.toLowerCase(Locale.ROOT))
            .distinct()
            .count();
    return valid == schema.findValues(ANNOTATION).size();
  }

  private static Map<JsonPointer, JsonNode> findAnnotated(JsonNode schema, JsonPointer parent) {
    Map<JsonPointer, JsonNode> found = new HashMap<>();
    for (var property : schema.path("properties").properties()) {
      JsonPointer path = parent.appendProperty(property.getKey());
      if (property.getValue().path(ANNOTATION).isTextual()) {
        found.put(path, property.getValue());
      }
      found.putAll(findAnnotated(property.getValue(), path));
    }
    return found;
  }

  private static String encode(String value) {
    return PLAIN.matcher(value).matches() && !value.startsWith(BASE64_PREFIX)
        ? value
        : BASE64_PREFIX
            + Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))
            + "?=";
  }

  /** Decodes a value that was sent in Base64 because it is not valid in a header. */
  public static String decode(String value) {
    if (!value.startsWith(BASE64_PREFIX)
        || !value.substring(BASE64_PREFIX.length()).endsWith("?=")) {
      return value;
    }
    try {
      String inner = value.substring(BASE64_PREFIX.length(), value.length() - 2);
      if (inner.length() % 4 != 0) {
        return value; // The decoder would accept the value without its padding.
      }
      return new String(Base64.getDecoder().decode(inner), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      return value;
    }
  }
}
