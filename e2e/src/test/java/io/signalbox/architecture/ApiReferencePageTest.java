package io.signalbox.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Keeps the tables of operations in the API reference equal to the OpenAPI document. */
final class ApiReferencePageTest {
  private static final String DOCUMENT =
      "http-api/src/main/resources/io/signalbox/http/openapi.yaml";
  private static final String MARKER =
      "<!-- ApiReferencePageTest generates the rest of this page from openapi.yaml. -->\n";
  private static final Set<String> METHODS =
      Set.of("get", "put", "post", "delete", "options", "head", "patch", "trace");
  private static final YAMLMapper YAML = new YAMLMapper();

  /** The groups that applications use. They precede the others, which keep the document's order. */
  private static final List<String> APPLICATION_TAGS =
      List.of(
          "models",
          "agents",
          "crews",
          "runs",
          "approvals",
          "jobs",
          "tools",
          "mcp",
          "events",
          "memory",
          "a2a",
          "workflows");

  @Test
  void thePageListsEveryOperation() throws IOException {
    String tables = table(YAML.readTree(CompiledClasses.repository().resolve(DOCUMENT).toFile()));
    GeneratedPages.assertCurrent("api.md", it -> GeneratedPages.replaceRest(it, MARKER, tables));
  }

  @Test
  void theGroupsOfApplicationsComeFirstAndPublicOperationsAreMarked() throws IOException {
    JsonNode document =
        YAML.readTree(
            """
            paths:
              /live:
                get: {summary: Up | down, tags: [health], security: []}
              /runs:
                parameters: [{name: limit, in: query}]
                get: {summary: List runs, tags: [runs]}
              /runs/{id}:
                delete: {summary: Delete a run, tags: [runs], security: [{}, {bearer: []}]}
            """);

    assertThat(table(document))
        .isEqualTo(
            """

            ### runs

            | Operation | Summary |
            |---|---|
            | `GET /runs` | List runs |
            | `DELETE /runs/{id}` | Delete a run |

            ### health

            | Operation | Summary |
            |---|---|
            | `GET /live` | Up \\| down (*public*) |
            """);
  }

  private static String table(JsonNode document) {
    Map<String, List<String>> rowsByTag = new LinkedHashMap<>();
    APPLICATION_TAGS.forEach(tag -> rowsByTag.put(tag, new ArrayList<>()));
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      for (Map.Entry<String, JsonNode> entry : path.getValue().properties()) {
        if (METHODS.contains(entry.getKey())) {
          JsonNode operation = entry.getValue();
          String tag = operation.path("tags").path(0).asText();
          rowsByTag
              .computeIfAbsent(tag, _ -> new ArrayList<>())
              .add(row(entry.getKey(), path.getKey(), operation));
        }
      }
    }
    rowsByTag.values().removeIf(List::isEmpty);
    StringBuilder table = new StringBuilder();
    rowsByTag.forEach(
        (tag, rows) -> {
          table.append("\n### %s\n\n| Operation | Summary |\n|---|---|\n".formatted(tag));
          rows.forEach(row -> table.append(row).append('\n'));
        });
    return table.toString();
  }

  private static String row(String method, String path, JsonNode operation) {
    boolean isPublic = operation.has("security") && operation.path("security").isEmpty();
    return "| `%s %s` | %s%s |"
        .formatted(
            method.toUpperCase(Locale.ROOT),
            path,
            operation.path("summary").asText().strip().replace("|", "\\|"),
            isPublic ? " (*public*)" : "");
  }
}
