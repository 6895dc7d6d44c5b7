package io.signalbox.http.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.file.A2aFiles;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Attachment;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class McpResultsTest {
  @Test
  void theFilesOfAReplyAreContentAndAppearOnce() {
    List<Attachment> files =
        List.of(
            Attachment.inline(Optional.of("a.png"), "image/png", "iVBORw0K"),
            Attachment.inline(Optional.of("q 3.pdf"), "application/pdf", "JVBERi0x"),
            Attachment.inline(Optional.empty(), "text/plain", "QUJD"),
            Attachment.linked(Optional.empty(), "image/png", "https://example.com/b.png"));

    JsonNode result =
        McpResults.ofAgentReply(
            Json.object().put("message", "Here.").set(Attachment.FIELD, Attachment.toJson(files)));

    assertThat(result.path("content").valueStream().map(it -> it.path("type").asText()))
        .containsExactly("text", "image", "resource", "resource");
    assertThat(result.at("/content/0/text").asText()).contains("Here.", "a.png", "b.png");
    assertThat(result.at("/content/1/data").asText()).isEqualTo("iVBORw0K");
    assertThat(result.at("/content/2/resource/uri").asText()).endsWith("/q%203.pdf");
    assertThat(result.at("/content/2/resource/blob").asText()).isEqualTo("JVBERi0x");
    assertThat(result.at("/content/3/resource/text").asText()).isEqualTo("ABC");
    assertThat(result.toString()).containsOnlyOnce("iVBORw0K");
  }

  @Test
  void theFilesOfAToolAreContentAndStayInItsStructuredResult() {
    Attachment image = Attachment.inline(Optional.of("a.png"), "image/png", "iVBORw0K");
    ObjectNode output = Json.object().set(Attachment.FIELD, Attachment.toJson(List.of(image)));
    output.putArray("files").add(A2aFiles.toPart(image));

    JsonNode result = McpResults.ofToolOutput(output);

    assertThat(result.at("/content/0/text").asText()).contains("a.png").doesNotContain("iVBORw0K");
    assertThat(result.at("/content/1/data").asText()).isEqualTo("iVBORw0K");
    assertThat(result.path("structuredContent").toString()).contains("iVBORw0K");
  }
}
