package io.signalbox.protocol.support.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ChatFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UntrustedJsonTest {
  @Test
  void aValueMayHave512Levels() throws Exception {
    assertThat(UntrustedJson.READER.readTree(nested(512)).isArray()).isTrue();
    var refusal =
        catchThrowableOfType(
            JsonProcessingException.class, () -> UntrustedJson.READER.readTree(nested(513)));
    assertThat(UntrustedJson.describe(refusal))
        .isEqualTo("Document nesting depth (513) exceeds the maximum allowed (512)");
  }

  @Test
  void numbersKeepAllTheirDigits() throws Exception {
    String json = "[1.10,0.1000000000000000000001,12345678901234567890123]";
    assertThat(UntrustedJson.STRICT_READER.readTree(json)).hasToString(json);
  }

  @ParameterizedTest
  @CsvSource({"1e99999999999", "[1e-99999999999]", "{\"a\":[0.1e-2147483647]}"})
  void anExponentThatOverflowsIsMalformedJson(String json) {
    assertThatThrownBy(() -> UntrustedJson.STRICT_READER.readTree(json))
        .isInstanceOf(JsonProcessingException.class)
        .hasMessageContaining("exponent");
    assertThat(ChatFormat.arguments(TextNode.valueOf(json)).isTextual()).isTrue();
  }

  @Test
  void onlyAValueBelowTheLastLevelIsTooDeep() throws Exception {
    assertThat(UntrustedJson.isDeeperThan(UntrustedJson.READER.readTree("[[1],2]"), 2)).isFalse();
    assertThat(UntrustedJson.isDeeperThan(UntrustedJson.READER.readTree("[2,[1]]"), 1)).isTrue();
  }

  @Test
  void argumentsThatAModelNestsTooDeeplyStayText() {
    assertThat(ChatFormat.arguments(TextNode.valueOf(nested(998))).isTextual()).isTrue();
  }

  @Test
  void millionsOfNodesAreRefused() {
    byte[] body = ("{\"metadata\":{\"a\":[" + "{},".repeat(1_000_000) + "{}]}}").getBytes(UTF_8);
    assertThatThrownBy(() -> UntrustedJson.READER.readTree(body)).hasMessageContaining("2000000");
    assertThatThrownBy(() -> RawJson.scanRequest(body)).hasMessageContaining("1000000");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      [1,2,3]             | 3
      {"a":[{},{}]}       | 6
      ["a,b\\",[c","d"]   | 2
      name,age            | 0
      ["cut off\\         | 1
      """)
  void onlyStructureCountsTowardsTheEstimate(String json, int nodes) {
    assertThat(UntrustedJson.estimateNodes(json.getBytes(UTF_8))).isEqualTo(nodes);
  }

  private static String nested(int levels) {
    return "[".repeat(levels) + "]".repeat(levels);
  }
}
