package io.signalbox.engine.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DslDurationsTest {
  @Test
  void objectsAndTextsAreDurations() {
    JsonNode units =
        Json.object()
            .put("days", 1)
            .put("hours", 2)
            .put("minutes", 3)
            .put("seconds", 4)
            .put("milliseconds", 5);
    assertThat(DslDurations.parse(units)).hasValue(Duration.parse("P1DT2H3M4.005S"));
    assertThat(DslDurations.parse(TextNode.valueOf("PT1.5S"))).hasValue(Duration.ofMillis(1500));
    assertThat(DslDurations.parse(TextNode.valueOf("P2D"))).hasValue(Duration.ofDays(2));
  }

  @Test
  void monthsAndYearsAreThoseOfTheCalendar() {
    Instant january = Instant.parse("2028-01-31T12:00:00Z");
    assertThat(DslDurations.parse(TextNode.valueOf("P1M"), january)).hasValue(Duration.ofDays(29));
    assertThat(DslDurations.parse(TextNode.valueOf("P1Y"), january)).hasValue(Duration.ofDays(366));
    assertThat(DslDurations.parse(TextNode.valueOf("P1W"))).hasValue(Duration.ofDays(7));
    assertThat(DslDurations.parse(TextNode.valueOf("P0.5DT1.5H")))
        .hasValue(Duration.ofMinutes(13 * 60 + 30));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "5 minutes", "P", "PT", "P1DT", "P11Y", "-PT1S", "P4000D", "PT999999999999H"})
  void anInvalidOrOverlongDurationIsRejected(String text) {
    assertThat(DslDurations.parse(TextNode.valueOf(text))).isEmpty();
  }

  @Test
  void unitsMustBeWholeAndKnown() {
    assertThat(DslDurations.parse(Json.object())).isEmpty();
    assertThat(DslDurations.parse(Json.object().put("seconds", 1.5))).isEmpty();
    assertThat(DslDurations.parse(Json.object().put("seconds", -1))).isEmpty();
    assertThat(DslDurations.parse(Json.object().put("weeks", 1))).isEmpty();
    assertThat(DslDurations.parse(Json.object().put("days", Long.MAX_VALUE))).isEmpty();
  }
}
