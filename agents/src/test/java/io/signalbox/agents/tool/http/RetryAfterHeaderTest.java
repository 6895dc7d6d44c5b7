package io.signalbox.agents.tool.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class RetryAfterHeaderTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  @Test
  void secondsAndDatesAreReadAndBounded() {
    assertThat(RetryAfterHeader.parse("120", NOW)).contains(Duration.ofMinutes(2));
    assertThat(RetryAfterHeader.parse("Thu, 01 Jan 2026 00:01:00 GMT", NOW))
        .contains(Duration.ofMinutes(1));
    assertThat(RetryAfterHeader.parse("Wed, 31 Dec 2025 00:00:00 GMT", NOW))
        .contains(Duration.ZERO);
    assertThat(RetryAfterHeader.parse("99999999", NOW)).contains(Duration.ofDays(1));
  }

  @Test
  void anInvalidValueGivesNoDelay() {
    assertThat(RetryAfterHeader.parse("soon", NOW)).isEmpty();
    assertThat(RetryAfterHeader.parse("-5", NOW)).isEmpty();
    assertThat(RetryAfterHeader.parse("", NOW)).isEmpty();
    assertThat(RetryAfterHeader.parse("9".repeat(40), NOW)).isEmpty();
  }
}
