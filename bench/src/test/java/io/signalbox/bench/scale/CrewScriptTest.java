package io.signalbox.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CrewScriptTest {
  private final CrewScript script = new CrewScript();

  private static JsonNode request(String role, String content) {
    return Json.tree(Map.of("messages", List.of(Map.of("role", role, "content", content))));
  }

  @Test
  void aMemberAnswersOnlyAfterItsToolCall() {
    assertThat(script.choose(request("user", "ORD-C1"), 0).path("finish_reason").asText())
        .isEqualTo("tool_calls");
    assertThat(script.choose(request("tool", "ORD-C1"), 0).path("finish_reason").asText())
        .isEqualTo("stop");
  }

  @Test
  void aCrewLivesOnTheNodesFromWhichItsOwnCallsCame() {
    script.choose(request("user", "ORD-C1"), 0);
    script.choose(request("tool", "ORD-C1"), 0);
    script.choose(request("user", "ORD-C12"), 0);
    script.choose(request("user", "ORD-C12"), 1);
    assertThat(script.takeNodeCount("ORD-C1")).isEqualTo(1);
    assertThat(script.takeNodeCount("ORD-C12")).isEqualTo(2);
  }
}
