package io.signalbox.http.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class McpToolSearchTest {
  private final ArrayNode tools = Json.MAPPER.createArrayNode();

  private ObjectNode add(String name, String description) {
    return tools.addObject().put("name", name).put("description", description);
  }

  private JsonNode find(String query) {
    return McpToolSearch.answer(
        Json.tree(Map.of("name", "find_tools", "arguments", Map.of("query", query))), tools);
  }

  @Test
  void namesOutweighDescriptionsAndWordFormsMatch() {
    add("wiki_search", "Finds pages, such as one about an issue.");
    add("github_listIssues", "Returns the open ones.");
    add("github_createIssue", "Opens a new one.");
    add("weather", "查询天气");
    assertThat(find("creating an issue in GitHub").findValuesAsText("name"))
        .startsWith("github_createIssue")
        .doesNotContain("weather");
    assertThat(find("issues").findValuesAsText("name"))
        .containsExactly("github_listIssues", "github_createIssue", "wiki_search");
    assertThat(find("天气").findValuesAsText("name")).containsExactly("weather");
  }

  @Test
  void aModelSeesNeitherMetadataNorTheToolsOfApps() {
    add("chart", "sales").putObject("_meta").put("note", "unpinned");
    add("poll", "sales").withArray("/_meta/ui/visibility").add("app");
    assertThat(find("sales").toString()).contains("chart").doesNotContain("unpinned", "poll");
  }

  @Test
  void resultsAndQueriesAreLimited() {
    IntStream.range(0, 600).forEach(i -> add("tool_" + i, ""));
    assertThat(find("tool_599").findValuesAsText("name")).hasSize(5).startsWith("tool_599");
    assertThat(find(" ").path("isError").asBoolean()).isTrue();
    assertThat(find("a".repeat(1001)).path("isError").asBoolean()).isTrue();
  }
}
