package io.signalbox.runtime.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotaAmountFormatTest {
  @ParameterizedTest
  @CsvSource({
    "0, $0.00",
    "1, $0.000001",
    "500000, $0.50",
    "1642300, $1.6423",
    "200000000, $200.00"
  })
  void moneyIsStatedInDollarsWithoutRounding(long micros, String expected) {
    assertThat(QuotaAmountFormat.dollars(micros)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "PT1S, per second",
    "PT1M, per minute",
    "PT90S, per 90 seconds",
    "PT1.5S, per 1.5 seconds",
    "PT36H, per 36 hours",
    "P1D, per day",
    "P30D, per 30 days"
  })
  void aPeriodIsStatedInItsLargestWholeUnit(Duration period, String expected) {
    assertThat(QuotaAmountFormat.per(period)).isEqualTo(expected);
  }
}
