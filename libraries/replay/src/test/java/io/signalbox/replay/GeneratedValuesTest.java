package io.signalbox.replay;

import static io.signalbox.replay.RecordingComparatorTest.call;
import static io.signalbox.replay.RecordingComparatorTest.job;
import static io.signalbox.replay.ReplayVerdict.DIFFERENT;
import static io.signalbox.replay.ReplayVerdict.SAME;
import static io.signalbox.replay.ReplayVerdict.UNDECIDED;
import static io.signalbox.replay.VerdictBuilderTest.compare;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GeneratedValuesTest {
  private static final String ONE = "3f2b8c1e-9d4a-4b6f-8a2c-5e7d1f0a9b3c";
  private static final String OTHER = "7a1c0d52-6e3b-4f18-9b7d-2c4e8f6a1d05";

  private static RecordedStep pay(String field, String value) {
    return call("pay", "{'rows': [{'%s': %s}]}".formatted(field, value), "{}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "idempotency_key | 'k-1' | 'k-2'",
        "timestamp | 1798552041 | 1798552107",
        "at | '2027-03-14T10:11:12.345Z' | '2027-03-15T08:01:59Z'",
        "request | 'pay-" + ONE + "' | 'pay-" + OTHER + "'"
      })
  void aGeneratedValueIsUndecidedAndTheReasonNamesItsExclusion(
      String field, String before, String now) {
    Recording recorded = job(pay(field, before));
    Recording replayed = job(pay(field, now));
    String exclusion = "pay:/rows/*/" + field;

    ReplayComparison comparison = compare(recorded, replayed);

    assertThat(comparison.verdict()).isEqualTo(UNDECIDED);
    assertThat(comparison.reason()).endsWith("use --exclude '" + exclusion + "'.");
    assertThat(compare(recorded, replayed, exclusion).verdict()).isEqualTo(SAME);
  }

  @Test
  void anIdThatTheAgentWasGivenOrATimeThatWasChosenIsDifferent() {
    RecordedStep look = call("look", "{}", "{'order': '" + ONE + "'}");

    assertThat(
            compare(
                    job(look, pay("order", "'" + ONE + "'")),
                    job(look, pay("order", "'" + OTHER + "'")))
                .verdict())
        .isEqualTo(DIFFERENT);
    assertThat(
            compare(
                    job(pay("at", "'2027-03-14T10:00:00Z'")),
                    job(pay("at", "'2027-03-14T11:00:00Z'")))
                .verdict())
        .isEqualTo(DIFFERENT);
  }

  @Test
  void oneKeyForTwoWritesIsDifferent() {
    ReplayComparison comparison =
        compare(
            job(pay("idempotency_key", "'k-1'"), pay("idempotency_key", "'k-2'")),
            job(pay("idempotency_key", "'k-3'"), pay("idempotency_key", "'k-3'")));

    assertThat(comparison.verdict()).isEqualTo(DIFFERENT);
    assertThat(comparison.reason()).contains("shares its key");
  }
}
