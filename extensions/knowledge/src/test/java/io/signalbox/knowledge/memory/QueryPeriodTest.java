package io.signalbox.knowledge.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueryPeriodTest {
  private static float score(String query, String day) {
    return QueryPeriod.find(query).orElseThrow().score(LocalDate.parse(day).toEpochDay());
  }

  @Test
  void theNamedDayLeadsAndLaterDaysPrecedeEarlierOnes() {
    for (String query : List.of("on 3 May, 2025", "May 3rd 2025?", "2025-05-03", "3rd of may")) {
      assertThat(List.of("2025-02-03", "2025-05-01", "2025-05-05", "2025-05-03"))
          .map(it -> score(query, it))
          .doesNotHaveDuplicates()
          .isSorted();
    }
  }

  @Test
  void aMonthWithoutAYearRecursAndReachesIntoTheNextYear() {
    assertThat(score("in December", "2019-12-31")).isEqualTo(score("in December", "2025-12-01"));
    assertThat(score("in December", "2026-01-02")).isGreaterThan(0.2f);
    assertThat(score("December 2024", "2025-12-01")).isLessThan(0.001f);
  }

  @Test
  void otherWordsAndImpossibleDatesNameNoPeriod() {
    for (String query : List.of("May I ask June?", "31 February 2025", "2025-13-01", "0 May")) {
      assertThat(QueryPeriod.find(query)).as(query).isEmpty();
    }
    assertThat(QueryPeriod.find("in May").orElseThrow().score(Long.MAX_VALUE)).isNotNaN();
  }
}
