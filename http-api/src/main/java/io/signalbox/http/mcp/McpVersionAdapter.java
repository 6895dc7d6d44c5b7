package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;

/**
 * Removes fields that a client's protocol revision does not define, because strict clients reject
 * them. The rules follow the changelogs of the revisions. It performs no I/O.
 */
public final class McpVersionAdapter {
  /** Maps each field to the revision that introduced it. */
  private static final Map<String, String> INTRODUCED_IN =
      Map.of(
          "title", "2025-06-18",
          "outputSchema", "2025-06-18",
          "_meta", "2025-06-18",
          "icons", "2025-11-25",
          "websiteUrl", "2025-11-25",
          "execution", "2025-11-25");

  /** This field exists only in the one revision that supports tool tasks. */
  private static final String EXECUTION = "execution";

  private static final List<String> LIST_FIELDS =
      List.of("tools", "prompts", "resources", "resourceTemplates");

  private McpVersionAdapter() {}

  /** Removes the fields that the revision does not define from the items of a list result. */
  public static JsonNode adaptList(String version, JsonNode result) {
    LIST_FIELDS.forEach(name -> result.path(name).forEach(item -> adaptItem(version, item)));
    return result;
  }

  /** Adapts one tool, prompt, resource or server description in place. */
  public static void adaptItem(String version, JsonNode item) {
    if (item instanceof ObjectNode fields) {
      for (var introduced : INTRODUCED_IN.entrySet()) {
        if (version.compareTo(introduced.getValue()) < 0) {
          fields.remove(introduced.getKey());
        }
      }
      if (!version.equals(McpJsonRpc.TASKS_VERSION)) {
        fields.remove(EXECUTION);
      }
    }
  }
}
