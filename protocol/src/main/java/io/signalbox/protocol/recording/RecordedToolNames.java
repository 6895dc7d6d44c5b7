package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Strings;
import com.google.common.collect.Sets;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Relates the names that frameworks give tools in model requests to the gateway's own names. */
public final class RecordedToolNames {
  private static final Pattern SEPARATORS = Pattern.compile("[^a-z0-9]+");

  /** Matches a name that was too long with its prefix and therefore ends in a digest. */
  private static final Pattern TRUNCATED = Pattern.compile(".{50,}_[0-9a-f]{8}");

  private RecordedToolNames() {}

  /** Returns whether a model's name for a tool is this gateway tool's, possibly with a prefix. */
  public static boolean refersTo(String written, String gatewayTool) {
    return normalize(written).endsWith(normalize(gatewayTool));
  }

  /** Returns whether two names differ at most in their separators, as a.b and a_b do. */
  public static boolean isSame(String one, String other) {
    return normalize(one).equals(normalize(other));
  }

  /** Returns whether a framework has shortened the name, so that it shows no tool. */
  public static boolean isTruncated(String written) {
    return TRUNCATED.matcher(written).matches();
  }

  private static String normalize(String name) {
    return "_" + SEPARATORS.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("_");
  }

  /**
   * Returns the descriptions and schemas of the tools that a request in any API offers, by name.
   */
  public static Map<String, JsonNode> offeredIn(JsonNode request) {
    Map<String, JsonNode> offered = new LinkedHashMap<>();
    collect(request.path(ModelApi.TOOLS_FIELD), offered);
    return offered;
  }

  private static void collect(JsonNode node, Map<String, JsonNode> into) {
    if (node.path("name").isTextual() && !node.has(ModelApi.TOOLS_FIELD)) {
      into.put(node.get("name").textValue(), node);
    } else {
      node.forEach(it -> collect(it, into));
    }
  }

  /**
   * Returns the new names of the tools that one request offered and another offers under another
   * name. Some frameworks put the job's address into each name.
   */
  public static Map<String, String> renamed(JsonNode recordedRequest, JsonNode request) {
    Map<String, JsonNode> before = offeredIn(recordedRequest);
    Map<String, JsonNode> now = offeredIn(request);
    List<String> gone = List.copyOf(Sets.difference(before.keySet(), now.keySet()));
    List<String> added = new ArrayList<>(Sets.difference(now.keySet(), before.keySet()));
    Map<String, String> names = new HashMap<>();
    for (String name : gone) {
      JsonNode tool = Objects.requireNonNull(before.get(name));
      added.stream()
          .filter(it -> isSameTool(name, tool, it, Objects.requireNonNull(now.get(it))))
          .max(Comparator.comparingInt(it -> Strings.commonSuffix(name, it).length()))
          .ifPresent(
              it -> {
                names.put(name, it);
                added.remove(it);
              });
    }
    return names;
  }

  private static boolean isSameTool(String name, JsonNode tool, String newName, JsonNode newTool) {
    String suffix = Strings.commonSuffix(normalize(name), normalize(newName));
    return suffix.contains("_mcp_")
        || refersTo(name, newName)
        || refersTo(newName, name)
        || (isTruncated(name) && description(tool, name).equals(description(newTool, newName)));
  }

  private static String description(JsonNode tool, String name) {
    return tool.path("description").asText().replace(name, "");
  }
}
