package io.signalbox.protocol.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CalendarPeriodTest {
  @ParameterizedTest
  @CsvSource({
    "1, MONTH, UTC, 2028-02-29T23:59:59Z, 2028-02-01T00:00:00Z, 2028-03-01T00:00:00Z",
    "1, MONTH, Europe/Berlin, 2026-03-31T22:00:00Z, 2026-03-31T22:00:00Z, 2026-04-30T22:00:00Z",
    "3, MONTH, UTC, 2026-12-26T07:00:00Z, 2026-10-01T00:00:00Z, 2027-01-01T00:00:00Z",
    "12, MONTH, Asia/Tokyo, 2026-12-31T15:00:00Z, 2026-12-31T15:00:00Z, 2027-12-31T15:00:00Z",
    "1, WEEK, UTC, 2026-12-27T12:00:00Z, 2026-12-21T00:00:00Z, 2026-12-28T00:00:00Z",
    // The day on which the clocks go forward has 23 hours.
    "1, DAY, America/New_York, 2026-03-08T12:00:00Z, 2026-03-08T05:00:00Z, 2026-03-09T04:00:00Z"
  })
  void aPeriodRunsFromOneLocalMidnightToAnother(
      int count, CalendarPeriod.Unit unit, ZoneId zone, Instant at, Instant start, Instant end) {
    CalendarPeriod period = new CalendarPeriod(count, unit, zone);
    assertThat(period.start(at)).isEqualTo(start);
    assertThat(period.end(at)).isEqualTo(end);
  }

  @Test
  void periodsFollowEachOtherWithoutGapsOrOverlaps() {
    Random random = new Random(1);
    List<String> zones = List.of("UTC", "America/Santiago", "America/Havana", "Asia/Kathmandu");
    for (int i = 0; i < 5000; i++) {
      CalendarPeriod period =
          new CalendarPeriod(
              1 + random.nextInt(3),
              List.of(CalendarPeriod.Unit.values()).get(random.nextInt(3)),
              ZoneId.of(zones.get(random.nextInt(zones.size()))));
      Instant at = Instant.ofEpochSecond(1_750_000_000L + random.nextInt(100_000_000));
      Instant end = period.end(at);
      assertThat(at).isAfterOrEqualTo(period.start(at)).isBefore(end);
      assertThat(period.start(end)).isEqualTo(end);
      assertThat(period.start(end.minusMillis(1))).isEqualTo(period.start(at));
    }
  }

  @Test
  void aStoredBudgetWithoutCalendarFieldsKeepsItsPeriodsAndItsForm() throws Exception {
    String stored =
        """
        {"name":"b","scope":{"key":"support"},"calls":1,"period":"PT720H","onLimit":"fail"}""";
    Budget budget = Json.MAPPER.readValue(stored, Budget.class);
    Instant at = Instant.parse("1970-02-15T00:00:00Z");
    assertThat(budget.periodStart(at)).contains(Instant.parse("1970-01-31T00:00:00Z"));
    assertThat(budget.periodEnd(at)).contains(Instant.parse("1970-03-02T00:00:00Z"));
    assertThat(Json.MAPPER.writeValueAsString(budget)).isEqualTo(stored);
  }
}
