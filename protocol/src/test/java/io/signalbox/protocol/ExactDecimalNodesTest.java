package io.signalbox.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExactDecimalNodesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.1",
        "1.10",
        "3.0",
        "-2.5",
        "0.123456789012345678",
        "1234567890123456.78",
        "25000000.5",
        "12345678901234567890123"
      })
  void aNumberIsWrittenAsItWasRead(String number) throws JsonProcessingException {
    JsonNode tree = Json.MAPPER.readTree("{\"n\":" + number + "}");
    assertThat(Json.MAPPER.writeValueAsString(tree)).isEqualTo("{\"n\":" + number + "}");
    assertThat(Json.tree(tree)).isEqualTo(tree);
  }

  @Test
  void aDigestDoesNotDependOnHowANumberIsWritten() throws JsonProcessingException {
    JsonNode written = Json.MAPPER.readTree("[25000000.5, 1.10, 0.123456789012345678]");
    assertThat(ExactDecimalNodes.asDoubles(written))
        .hasToString("[2.50000005E7,1.1,0.123456789012345678]");
  }

  @Test
  void noExponentMakesANumberThatFillsMemory() throws JsonProcessingException {
    assertThat(Json.MAPPER.readTree("1e999999999").isBigDecimal()).isFalse();
    assertThat(Json.MAPPER.readTree("1e-999999999").doubleValue()).isZero();
  }
}
