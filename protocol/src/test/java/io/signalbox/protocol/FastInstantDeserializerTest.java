package io.signalbox.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.time.Instant;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FastInstantDeserializerTest {
  private static final long SEED = Long.getLong("proof.seed", 20261225L);
  private static final ObjectMapper GENERAL =
      new ObjectMapper().registerModule(new JavaTimeModule());
  private static final String SIGNS = "0123456789-+:.TZz ٣";

  @Test
  void theGatewaysFormatIsParsedQuicklyAndSimilarFormsMatchJackson() {
    SplittableRandom random = new SplittableRandom(SEED);
    for (int i = 0; i < 5_000; i++) {
      long grain = (long) Math.pow(1000, random.nextInt(4));
      Instant time =
          Instant.ofEpochSecond(
              random.nextLong(-62_000_000_000L, 253_000_000_000L),
              random.nextLong(1_000_000_000) / grain * grain);
      assertThat(FastInstantDeserializer.parse(time.toString())).as("seed %d", SEED).contains(time);
      StringBuilder near = new StringBuilder(time.toString());
      int at = random.nextInt(near.length());
      String sign = String.valueOf(SIGNS.charAt(random.nextInt(SIGNS.length())));
      String text = near.replace(at, at + random.nextInt(3), sign).toString();
      assertThat(read(Json.MAPPER, text))
          .as("%s, seed %d", text, SEED)
          .isEqualTo(read(GENERAL, text));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "Z",
        "2016-12-31T23:59:60Z",
        "2026-12-25T24:00:00Z",
        "2026-02-30T00:00:00Z",
        "2026-12-25T10:00:00.Z",
        "2026-12-25T10:00:00.1234567890Z",
        "2026-12-25T10:00:00+01:00",
        "+12026-12-25T10:00:00Z"
      })
  void otherFormsAreLeftToJackson(String text) {
    assertThat(FastInstantDeserializer.parse(text)).isEmpty();
    assertThat(read(Json.MAPPER, text)).isEqualTo(read(GENERAL, text));
  }

  private static Optional<Instant> read(ObjectMapper mapper, String text) {
    try {
      return Optional.ofNullable(mapper.convertValue(TextNode.valueOf(text), Instant.class));
    } catch (IllegalArgumentException refused) {
      return Optional.empty();
    }
  }
}
