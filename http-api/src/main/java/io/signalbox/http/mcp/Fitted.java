package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;

/**
 * Removes fields that a client's protocol revision does not define, because strict clients reject
 * them. The rules follow the changelogs of the revisions. It performs no I/O.
 */
public final class Fitted {
  /** Maps each field to the revision that introduced it. */
  private static final Map<String, String> SINCE =
      Map.of(
          "title", "2025-06-18",
          "outputSchema", "2025-06-18",
          "_meta", "2025-06-18",
          "icons", "2025-11-25",
          "websiteUrl", "2025-11-25",
          "execution", "2025-11-25");

  /** This field exists only in the one revision that supports tool tasks. */
  private static final String EXECUTION = "execution";

  private static final List<String> LISTS =
      List.of("tools", "prompts", "resources", "resourceTemplates");

  private Fitted() {}

  /** Removes the fields that the revision does not define from the items of a list result. */
  public static JsonNode list(String version, JsonNode result) {
    LISTS.forEach(name -> result.path(name).forEach(item -> item(version, item)));
    return result;
  }

  /** Adapts one tool, prompt, resource or server description in place. */
  public static void item(String version, JsonNode item) {
    if (item instanceof ObjectNode fields) {
      SINCE.forEach(
          (field, since) -> {
            if (version.compareTo(since) < 0) {
              fields.remove(field);
            }
          });
      if (!version.equals(Rpc.TASKS)) {
        fields.remove(EXECUTION);
      }
    }
  }
}
