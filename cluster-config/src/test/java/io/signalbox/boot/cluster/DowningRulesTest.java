package io.signalbox.boot.cluster;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DowningRulesTest {
  @ParameterizedTest
  @CsvSource({
    "3, 3, 3",
    "5, 3, 7",
    "10, 3, 10",
    "20, 3, 13",
    "50, 3, 17",
    "100, 3, 20",
    "20, 30, 30"
  })
  void aLargeClusterIsStableForAsLongAsPekkoRecommends(int members, int configured, int wait) {
    DowningRules rules = new DowningRules(ofSeconds(configured), ofSeconds(2), true);
    assertThat(rules.partitionWait(members, false, false)).hasSeconds(wait);
  }

  @ParameterizedTest
  @CsvSource({"true, true, 18", "true, false, 5", "false, true, 5"})
  void theSmallerSideGivesWayAsTheStrategySays(boolean keepsMajority, boolean works, int wait) {
    DowningRules rules = new DowningRules(ofSeconds(3), ofSeconds(2), keepsMajority);
    assertThat(rules.partitionWait(3, true, works)).hasSeconds(wait);
  }

  @ParameterizedTest
  @CsvSource({
    "a lone loss, 26, 600, 2, true",
    "a short break, 20, 600, 2, false",
    "a member that returns later from a common outage, 600, 40, 2, false",
    "a member that does not return from it, 600, 46, 2, true",
    "a pause that the settings accept, 50, 600, 60, false"
  })
  void onlyAMemberThatAloneLacksTheDatabaseIsEvicted(
      String situation, int silent, int connected, int pause, boolean isEvicted) {
    DowningRules rules = new DowningRules(ofSeconds(3), ofSeconds(pause), true);
    assertThat(rules.hasLostDatabase(ofSeconds(silent), ofSeconds(connected)))
        .as(situation)
        .isEqualTo(isEvicted);
  }

  @Test
  void onlyANodeThatCanTakeTheShardsEvicts() {
    Set<String> all = Set.of("api", "runtime", "agents");
    assertThat(DowningRules.canTakeShards(Set.of("runtime"), all)).isTrue();
    assertThat(DowningRules.canTakeShards(Set.of("api"), all)).isFalse();
    assertThat(DowningRules.canTakeShards(all, Set.of("api"))).isFalse();
  }
}
