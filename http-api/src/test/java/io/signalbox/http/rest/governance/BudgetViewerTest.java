package io.signalbox.http.rest.governance;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.http.rest.governance.BudgetRoutes.BudgetViewer;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.OnLimit;
import io.signalbox.protocol.quota.QuotaAmounts;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BudgetViewerTest {
  private static final Owner ANN = new Owner("user:ann", Optional.of("search"), Optional.empty());
  private static final BudgetViewer MEMBER = viewer(Set.of());
  private static final BudgetViewer LEAD = viewer(Set.of("search"));

  private static BudgetViewer viewer(Set<String> led) {
    return new BudgetViewer(
        new Visibility(ANN, Set.of("search"), led, Visibility.Reach.TEAMS), Set.of("search"));
  }

  private static Budget budget(Map<String, String> scope) {
    return new Budget(
        "b",
        scope,
        Optional.of(1L),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        OnLimit.FAIL,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  @Test
  void aBudgetThatNamesSomethingOfOthersIsHidden() {
    assertThat(MEMBER.sees(budget(Map.of()))).isTrue();
    assertThat(MEMBER.sees(budget(Map.of("key", "user:ann", "agent", "clerk")))).isTrue();
    assertThat(LEAD.sees(budget(Map.of("team", "ads")))).isFalse();
    assertThat(LEAD.sees(budget(Map.of("agent", "clerk")))).isFalse();
    assertThat(MEMBER.sees(budget(Map.of("key", "service:search/bot")))).isFalse();
    assertThat(LEAD.sees(budget(Map.of("key", "service:search/bot")))).isTrue();
  }

  @Test
  void onlyALeadSeesTheCountersOfOthersAndOnlyWithinItsTeam() {
    Budget each = budget(Map.of("team", "*", "key", "user:*"));
    assertThat(MEMBER.sees(each, "search,user:ann")).isTrue();
    assertThat(MEMBER.sees(each, "search,user:bob")).isFalse();
    assertThat(LEAD.sees(each, "search,user:bob")).isTrue();
    assertThat(LEAD.sees(each, "ads,user:bob")).isFalse();
    assertThat(MEMBER.sees(budget(Map.of("run", "*")), "a-colleagues-job")).isFalse();
  }

  @Test
  void aBudgetForEachPersonLeavesServicesAlone() {
    Budget people = budget(Map.of("key", "user:*"));
    assertThat(people.covers(Map.of("key", "user:ann"))).isTrue();
    assertThat(people.covers(Map.of("key", "service:search"))).isFalse();
  }

  @Test
  void aRunThatAnEventStartedIsChargedToItsOwnerAndToTheEvent() {
    Bill bill =
        new Bill("t", "k", Map.of("key", "event:shop"), new QuotaAmounts(1, 0, 0, 0)).paidBy(ANN);
    assertThat(bill.paths())
        .containsExactly(Map.of("key", "user:ann", "team", "search"), Map.of("key", "event:shop"));
  }

  @Test
  void theViewOfATeamHasNoBudgetsOfOtherTeams() {
    Set<String> search = Set.of("search");
    Owner team = new Owner("", Optional.of("search"), Optional.empty());
    BudgetViewer view =
        new BudgetViewer(new Visibility(team, Set.of(), search, Visibility.Reach.TEAMS), search);
    assertThat(view.sees(budget(Map.of("team", "search")))).isTrue();
    assertThat(view.sees(budget(Map.of("team", "ads")))).isFalse();
    assertThat(view.sees(budget(Map.of("team", "*")), "ads")).isFalse();
  }
}
