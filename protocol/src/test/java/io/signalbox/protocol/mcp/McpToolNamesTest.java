package io.signalbox.protocol.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class McpToolNamesTest {
  private static String of(String tool) {
    return McpToolNames.of(
        new McpServerDefinition(
            "shop",
            "",
            "shop.",
            new McpTransportConfig.Stdio("shop", List.of(), Map.of(), Map.of()),
            Duration.ofSeconds(1),
            ToolRisk.WRITE,
            false,
            Map.of(),
            Optional.empty(),
            Optional.empty()),
        tool);
  }

  @Test
  void aValidNameIsUnchanged() {
    assertThat(of("find.all_teas-now")).isEqualTo("shop.find.all_teas-now");
  }

  @Test
  void everyInvalidNameMapsToAUniqueValidOne() {
    List<String> odd =
        List.of(
            "a/b",
            "a b",
            "a:b",
            "茶",
            "read-resource",
            "get-prompt",
            "x".repeat(130),
            "x".repeat(131));
    assertThat(odd.stream().map(McpToolNamesTest::of).collect(Collectors.toSet()))
        .hasSize(odd.size())
        .allMatch(it -> it.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,127}"))
        .doesNotContain("shop.read-resource", "shop.get-prompt");
    assertThat(of("a/b")).startsWith("shop.a_b-").isEqualTo(of("a/b"));
  }
}
