package io.signalbox.protocol.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.StorageJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ContentExtractorTest {
  record TwoValues(JsonNode first, JsonNode second) {}

  private final ObjectNode input =
      Json.object().put("model", "m").set("request", Json.object().put("n", 1));

  @Test
  void aCopyOfThePreviousObjectIsStoredOnce() throws IOException {
    assertThat(storedContent(Json.object().setAll(input))).isEqualTo("[" + input + "]");
  }

  @Test
  void anObjectWithAnotherValueOrOrderIsStoredAgain() throws IOException {
    JsonNode changed = Json.object().<ObjectNode>setAll(input).put("model", "n");
    ObjectNode reordered = Json.object().set("request", input.get("request"));
    reordered.put("model", "m");
    assertThat(storedContent(changed)).isEqualTo("[" + input + "," + changed + "]");
    assertThat(storedContent(reordered)).isEqualTo("[" + input + "," + reordered + "]");
  }

  /** Returns the content of a row with the input and this value, after reading the row back. */
  private String storedContent(JsonNode second) throws IOException {
    TwoValues row = new TwoValues(input, second);
    ContentExtractor.Split split = ContentExtractor.extract(StorageJson.MAPPER, row);
    assertThat(
            ContentRestorer.restore(
                StorageJson.MAPPER, split.row(), split.content(), TwoValues.class))
        .hasToString(row.toString());
    return new String(split.content().orElseThrow(), StandardCharsets.UTF_8);
  }
}
