package io.signalbox.agents.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryRecallTest {
  @Test
  void longMemoriesDoNotDisplaceAShortHitBetweenThem() {
    ObjectNode recalled = Json.object();
    List.of("a".repeat(16_000), "The notice period is three months.", "b".repeat(16_000))
        .forEach(it -> recalled.withArray("items").addObject().put("text", it));
    String shown = MemoryRecall.render(recalled, MemoryRecall.MAX_TOKENS);
    assertThat(shown).contains("The notice period is three months.");
    assertThat(PromptTokens.of(shown)).isLessThanOrEqualTo(MemoryRecall.MAX_TOKENS);
  }
}
