package io.signalbox.http.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

class McpVersionAdapterTest {
  private static List<String> fields(String version) {
    ObjectNode result = Json.object();
    ObjectNode tool = result.putArray("tools").addObject().put("name", "t").put("title", "T");
    tool.putObject("inputSchema");
    tool.putObject("outputSchema");
    tool.putArray("icons");
    tool.putObject("execution").put("taskSupport", "optional");
    McpVersionAdapter.adaptList(version, result);
    return tool.propertyStream().map(java.util.Map.Entry::getKey).toList();
  }

  @Test
  void aRevisionHasNoFieldsOfALaterOne() {
    assertThat(fields("2025-03-26")).containsExactly("name", "inputSchema");
    assertThat(fields("2025-06-18"))
        .containsExactly("name", "title", "inputSchema", "outputSchema");
    assertThat(fields("2025-11-25")).contains("icons", "execution");
  }

  @Test
  void onlyOneRevisionListsTaskSupportWithATool() {
    assertThat(fields("2026-07-28")).contains("icons").doesNotContain("execution");
  }
}
