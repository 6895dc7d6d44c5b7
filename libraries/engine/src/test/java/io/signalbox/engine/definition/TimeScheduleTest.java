package io.signalbox.engine.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.protocol.Json;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class TimeScheduleTest {
  private static final Instant NOW = Instant.parse("2026-03-01T10:07:30Z");

  private static TimeSchedule of(String definition) throws JsonProcessingException {
    return TimeSchedule.of(Json.MAPPER.readTree(definition)).orElseThrow();
  }

  @Test
  void anIntervalFiresEvenlyAndSkipsMissedTimes() throws JsonProcessingException {
    TimeSchedule every = of("{\"schedule\":{\"every\":{\"minutes\":5}}}");
    assertThat(every.first(NOW)).contains(Instant.parse("2026-03-01T10:12:30Z"));
    Instant due = Instant.parse("2026-03-01T10:00:00Z");
    assertThat(every.next(due, due.plusSeconds(1))).contains(due.plusSeconds(300));
    assertThat(every.next(due, due.plusSeconds(1499))).contains(due.plusSeconds(1500));
    assertThat(every.next(due, due.plusSeconds(1500))).contains(due.plusSeconds(1800));
    assertThat(every.next(due, due.minusSeconds(2))).contains(due.plusSeconds(300));
  }

  @Test
  void aCronUsesUtcAndSkipsMissedTimes() throws JsonProcessingException {
    TimeSchedule cron = of("{\"schedule\":{\"cron\":\"*/15 9-17 * * 1-5\"}}");
    // the first of March 2026 is a Sunday
    assertThat(cron.first(NOW)).contains(Instant.parse("2026-03-02T09:00:00Z"));
    Instant due = Instant.parse("2026-03-02T09:00:00Z");
    assertThat(cron.next(due, due)).contains(Instant.parse("2026-03-02T09:15:00Z"));
    assertThat(cron.next(due, Instant.parse("2026-03-02T12:01:00Z")))
        .contains(Instant.parse("2026-03-02T12:15:00Z"));
    assertThat(cron.next(due, due.minusSeconds(5))).contains(Instant.parse("2026-03-02T09:15:00Z"));
  }

  @Test
  void aCronFollowsItsTimeZone() throws JsonProcessingException {
    TimeSchedule cron = of("{\"schedule\":{\"cron\":\"CRON_TZ=Europe/Zurich 0 9 * * *\"}}");
    assertThat(cron.first(Instant.parse("2026-03-28T12:00:00Z")))
        .contains(Instant.parse("2026-03-29T07:00:00Z"));
    assertThat(cron.first(Instant.parse("2026-10-24T12:00:00Z")))
        .contains(Instant.parse("2026-10-25T08:00:00Z"));
    TimeSchedule same =
        of(
            "{\"document\":{\"metadata\":{\"signalbox\":{\"timeZone\":\"Europe/Zurich\"}}},"
                + "\"schedule\":{\"cron\":\"0 9 * * *\"}}");
    assertThat(same).isEqualTo(cron);
    assertThat(TimeSchedule.validateCron("TZ=Europe/Nowhere 0 9 * * *", NOW)).isPresent();
  }

  @Test
  void aTimeInASkippedOrRepeatedHourFiresOnce() {
    TimeSchedule cron = new TimeSchedule.ByCron("CRON_TZ=Europe/Zurich 30 2 * * *");
    assertThat(cron.first(Instant.parse("2026-03-28T12:00:00Z")))
        .contains(Instant.parse("2026-03-29T01:30:00Z"));
    Instant first = Instant.parse("2026-10-25T00:30:00Z");
    assertThat(cron.first(first.minusSeconds(60))).contains(first);
    assertThat(cron.next(first, first)).contains(Instant.parse("2026-10-26T01:30:00Z"));
  }

  @Test
  void anHourlyCronFiresInBothOccurrencesOfARepeatedHour() {
    TimeSchedule cron = new TimeSchedule.ByCron("CRON_TZ=Europe/Zurich 30 * * * *");
    for (String day : new String[] {"2026-03-29", "2026-10-25"}) {
      Instant at = Instant.parse(day + "T00:30:00Z").minusSeconds(3600);
      for (int hour = 0; hour < 4; hour++) {
        assertThat(cron.first(at)).contains(at.plusSeconds(3600));
        at = at.plusSeconds(3600);
      }
    }
  }

  @Test
  void theEndOfAMonthAndLeapYearsAreKnown() {
    TimeSchedule last = new TimeSchedule.ByCron("0 0 29 2 *");
    assertThat(last.first(NOW)).contains(Instant.parse("2028-02-29T00:00:00Z"));
  }

  @Test
  void afterIsDueAtOnceAndThenWhenItsRunHasEnded() throws JsonProcessingException {
    TimeSchedule after = of("{\"schedule\":{\"after\":\"PT1M\"}}");
    assertThat(after.first(NOW)).contains(NOW);
    assertThat(after.next(NOW, NOW)).isEmpty();
  }

  @Test
  void aFormattedScheduleCanBeParsedAgain() {
    for (TimeSchedule it :
        new TimeSchedule[] {
          new TimeSchedule.Every(Duration.ofHours(1)),
          new TimeSchedule.ByCron("0 0 * * *"),
          new TimeSchedule.After(Duration.ofSeconds(5))
        }) {
      assertThat(TimeSchedule.parse(it.kind(), it.expression())).isEqualTo(it);
    }
  }

  @Test
  void aWorkflowWithoutTimesHasNoSchedule() throws JsonProcessingException {
    assertThat(
            TimeSchedule.of(
                Json.MAPPER.readTree("{\"schedule\":{\"on\":{\"one\":{\"with\":{}}}}}")))
        .isEmpty();
    assertThat(TimeSchedule.validateCron("*/5 * * * *", Instant.EPOCH)).isEmpty();
    assertThat(TimeSchedule.validateCron("* * * *", Instant.EPOCH)).isPresent();
  }
}
