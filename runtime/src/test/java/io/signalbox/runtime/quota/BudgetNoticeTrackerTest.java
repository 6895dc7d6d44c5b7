package io.signalbox.runtime.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCommand.End;
import io.signalbox.protocol.quota.QuotaReply;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BudgetNoticeTrackerTest {
  private static final String MONTHLY =
      """
      'calendar':{'count':1,'unit':'month','zone':'UTC'},'warn':{'percent':80,'channels':['ops']}""";

  private BudgetNoticeTracker tracker = new BudgetNoticeTracker();
  private List<Budget> budgets = List.of();
  private QuotaState state = QuotaState.EMPTY;
  private Instant now = Instant.parse("2026-01-31T23:00:00Z");
  private int calls;

  private void budget(long dollars, String fields) throws Exception {
    String json =
        "{'name':'b','scope':{'key':'*'},'costMicros':%d,'onLimit':'wait',%s}"
            .formatted(dollars * 1_000_000, fields);
    budgets = List.of(Json.MAPPER.readValue(json.replace('\'', '"'), Budget.class));
  }

  private Bill bill(String key, long dollars) {
    return new Bill(
        "t",
        "c" + calls++,
        Map.of(Budget.KEY, key),
        new QuotaAmounts(1, 0, dollars * 1_000_000, 0));
  }

  /** Reserves and settles a call as the quota entity does. */
  private QuotaReply call(Bill bill, End end) {
    var decider =
        new QuotaDecider(budgets, new QuotaDecider.Bounds(10, Duration.ofMinutes(1)), state, now);
    QuotaReply reply = decider.reserve(bill, now);
    tracker.onDecided(bill, reply, budgets, decider.state(), now);
    if (reply instanceof QuotaReply.Granted) {
      decider.settle(bill.key(), end, Optional.empty());
      tracker.onSettled(bill.key(), end, budgets, now);
    }
    decider.sweep();
    state = decider.state();
    tracker.checkThresholds(budgets, state, decider.settledCounters(), now);
    return reply;
  }

  private List<String> spend(String key, long dollars) {
    assertThat(call(bill(key, dollars), End.DONE)).isInstanceOf(QuotaReply.Granted.class);
    return storeNotices();
  }

  private List<String> storeNotices() {
    List<BudgetNoticeTracker.Entry> entries = tracker.pending().toList();
    tracker.markStored(entries);
    return entries.stream().map(it -> it.notice().message()).toList();
  }

  @Test
  void eachValueIsWarnedOncePerPeriodAndLimit() throws Exception {
    budget(10, MONTHLY);
    assertThat(spend("user:a", 7)).isEmpty();
    assertThat(spend("user:a", 1))
        .containsExactly(
            "Budget b has used $8.00 for user:a. Its warning threshold is 80% of $10.00 per month.");
    assertThat(spend("user:a", 1)).isEmpty();
    assertThat(spend("user:b", 9)).hasSize(1);
    budget(20, MONTHLY);
    assertThat(spend("user:a", 1)).isEmpty();
    assertThat(spend("user:a", 6)).hasSize(1);
    now = now.plus(Duration.ofHours(2));
    assertThat(spend("user:a", 15)).isEmpty();
    assertThat(spend("user:a", 1)).hasSize(1);
    assertThat(state.counters()).hasSize(1);
  }

  @Test
  void theWarningOfAReplayWaitsForAnotherCallEvenAfterARestart() throws Exception {
    budget(10, MONTHLY);
    call(bill("user:a", 5).withReplay(true), End.DONE);
    call(bill("user:a", 3).withReplay(true), End.UNKNOWN);
    state = Json.MAPPER.treeToValue(Json.tree(state), QuotaState.class);
    tracker = new BudgetNoticeTracker();
    assertThat(spend("user:b", 1)).isEmpty();
    assertThat(spend("user:a", 1)).singleElement().asString().contains("$9.00");
  }

  @Test
  void aBudgetThatReplaysHaveUsedUpWarnsWhenItRefusesAnotherCall() throws Exception {
    budget(10, MONTHLY);
    call(bill("user:a", 10).withReplay(true), End.DONE);
    assertThat(call(bill("user:a", 1).withReplay(true), End.DONE))
        .isInstanceOf(QuotaReply.Refused.class);
    assertThat(storeNotices()).isEmpty();
    call(bill("user:a", 1), End.DONE);
    assertThat(storeNotices()).singleElement().asString().contains("$10.00");
  }

  @Test
  void theUnpricedModelOfAReplayGoesToNoChannelUntilAnotherCallUsesIt() throws Exception {
    budget(10, MONTHLY);
    call(bill("user:a", 0).withUnpricedModel("p/m").withReplay(true), End.DONE);
    call(bill("user:a", 0).withUnpricedModel("p/m"), End.DONE);
    assertThat(tracker.pending().map(BudgetNoticeTracker.Entry::channels))
        .containsExactly(List.of(), List.of("ops"));
  }

  @Test
  void aRefundedCallDoesNotWarnButOneWithAnUnknownOutcomeDoes() throws Exception {
    budget(10, MONTHLY);
    call(bill("user:a", 9), End.FAILED);
    assertThat(storeNotices()).isEmpty();
    call(bill("user:a", 9), End.UNKNOWN);
    assertThat(storeNotices()).hasSize(1);
  }

  @Test
  void aWarningThatWasNotStoredIsFoundAgainAfterARestart() throws Exception {
    budget(10, MONTHLY);
    call(bill("user:a", 9), End.DONE);
    List<BudgetNoticeTracker.Entry> lost = tracker.pending().toList();
    tracker = new BudgetNoticeTracker();
    tracker.checkThresholds(budgets, state, Set.of(), now);
    assertThat(tracker.pending().toList()).hasSize(1).isEqualTo(lost);
  }

  @Test
  void anUnpricedModelIsReportedOnceUnlessItsProviderRejectedTheCall() throws Exception {
    budget(10, MONTHLY);
    call(bill("user:a", 0).withUnpricedModel("p/misspelled"), End.FAILED);
    call(bill("user:a", 0).withUnpricedModel("p/m"), End.DONE);
    call(bill("user:b", 0).withUnpricedModel("p/m"), End.DONE);
    assertThat(storeNotices()).singleElement().asString().contains("p/m has no price");
    tracker.forget("b");
    call(bill("user:a", 0).withUnpricedModel("p/m"), End.DONE);
    assertThat(storeNotices()).hasSize(1);
  }

  @Test
  void aRefusedUnpricedModelFailsEvenIfTheBudgetWaits() throws Exception {
    budget(10, "'unpriced':'refuse'");
    var refused = (QuotaReply.Refused) call(bill("user:a", 0).withUnpricedModel("p/m"), End.DONE);
    assertThat(refused.code()).contains("model_not_priced");
    assertThat(refused.limit().waits()).isFalse();
    assertThat(state.counters()).isEmpty();
    assertThat(spend("user:a", 1)).isEmpty();
  }

  @Test
  void aCallThatOnlyOtherReservationsKeepOutIsToldToWait() throws Exception {
    budget(3, MONTHLY);
    var decider =
        new QuotaDecider(budgets, new QuotaDecider.Bounds(10, Duration.ofMinutes(1)), state, now);
    decider.reserve(bill("user:a", 2), now);
    assertThat(((QuotaReply.Refused) decider.reserve(bill("user:a", 2), now)).retryDelay())
        .contains(Duration.ofSeconds(5));
    assertThat(decider.reserve(bill("user:a", 2), now).toString())
        .contains(". The call would fit without", "limits.maxOutputTokens");
    assertThat(decider.reserve(bill("user:a", 4), now).toString())
        .contains("has a limit")
        .doesNotContain("in flight");
  }

  @Test
  void anEstimatedPriceIsRefusedUnlessTheBudgetAcceptsEstimates() throws Exception {
    budget(10, "'unpriced':'refuse'");
    assertThat(call(bill("user:a", 1).withUnpricedModel("p/m"), End.DONE))
        .isInstanceOf(QuotaReply.Refused.class);
    budget(10, "'unpriced':'refuse','acceptsEstimates':true");
    assertThat(call(bill("user:a", 1).withUnpricedModel("p/m"), End.DONE))
        .isInstanceOf(QuotaReply.Granted.class);
    assertThat(call(bill("user:a", 0).withUnpricedModel("p/m"), End.DONE))
        .isInstanceOf(QuotaReply.Refused.class);
  }

  @Test
  void onlyABudgetThatWillHaveRoomStatesWhenToRetry() throws Exception {
    budget(3, MONTHLY);
    assertThat(((QuotaReply.Refused) call(bill("user:a", 4), End.DONE)).retryDelay()).isEmpty();
    call(bill("user:a", 2), End.DONE);
    assertThat(((QuotaReply.Refused) call(bill("user:a", 2), End.DONE)).retryDelay())
        .contains(Duration.ofHours(1));
    budget(1, "'unpriced':'report'");
    assertThat(((QuotaReply.Refused) call(bill("user:a", 2), End.DONE)).retryDelay()).isEmpty();
  }
}
