package io.signalbox.http.llm.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Attachment;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AgentExchangesTest {
  private static JsonNode withImage(int number) {
    ObjectNode message = Json.object().put("role", "user");
    message
        .putArray("content")
        .addObject()
        .put("type", "image_url")
        .putObject("image_url")
        .put("url", "data:image/png;base64," + (1000 + number));
    return message;
  }

  @Test
  void aLongConversationPassesOnItsNewestFiles() {
    List<Attachment> files =
        AgentExchanges.newestFiles(
            IntStream.range(0, 25).mapToObj(AgentExchangesTest::withImage).toList());

    assertThat(files).hasSize(Attachment.MAX_COUNT);
    assertThat(files.getFirst().data()).contains("1005");
    assertThat(files.getLast().data()).contains("1024");
  }
}
