package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A write without an outcome still binds its item when a retry finds the items in a new order. */
class MovedItemsTest {
  private static final String GROUP = "- outer: {do: [%s]}";
  private static final String TRY =
      "- outer: {try: [%s], catch: {retry: {delay: PT5S, limit: {attempt: {count: 3}}}}}";

  /** The loop skips the item 0. */
  private static final String TASKS =
      """
      {look: {call: http, with: {method: get, endpoint: 'https://a.example/'}}},
          {all: {for: {in: '${ . }'}, do: [{one: {do: [{pay: {if: '$item > 0', timeout: {after: PT1S},
            call: http, with: {method: post, endpoint: 'https://a.example/', body: {order: '${ $item }'}}}}]}}]}}""";

  private String tasks = TASKS;
  private RunSimulator run = RunSimulator.of(GROUP.formatted(TASKS));

  /** Pays the items, of which the last gets no answer, and retries with the new list. */
  private void retryWith(String outer, List<Integer> items, String newItems) {
    run = RunSimulator.of(outer.formatted(tasks)).start("{}");
    answer(items.toString());
    items.stream().skip(1).forEach(_ -> answer("{}"));
    run.pass(Duration.ofSeconds(2));
    if (outer.equals(TRY)) {
      run.pass(Duration.ofSeconds(5));
    } else {
      run.give(
          new RunInput.Control(
              RunCommand.Verb.RETRY, "user:ada", Optional.empty(), Optional.of("/do/0/outer")));
    }
    run.crash();
    answer(newItems);
  }

  private void answer(String result) {
    run.succeed(run.lastSent().key(), run.lastSent().attempt(), result);
  }

  private List<RunEvent.ApprovalRequested> requests() {
    return run.facts(RunEvent.ApprovalRequested.class);
  }

  private void decide(String decision) {
    run.decide(requests().getLast().approvalId(), decision, "user:bob", "approver");
    assertThat(run.refusal).isEmpty();
  }

  private List<Integer> orders() {
    return run.sent().stream()
        .filter(it -> it.arguments().has("body"))
        .map(it -> it.arguments().at("/body/order").asInt())
        .toList();
  }

  private void assertAsksAboutRepeatOf(int order) {
    assertThat(orders()).containsOnlyOnce(order);
    assertThat(requests().getLast().details().findValuesAsText("order"))
        .containsOnly(String.valueOf(order));
  }

  @ParameterizedTest
  @CsvSource({"approve,true", "approve,false", "reject,true", "reject,false"})
  void aDecisionOnTheItemInItsPlaceDoesNotReleaseAWrite(String decision, boolean byOperator) {
    retryWith(byOperator ? GROUP : TRY, List.of(1), "[2, 1]");
    decide(decision);
    if (decision.equals("approve")) {
      answer("{}");
    }
    assertAsksAboutRepeatOf(1);
    decide("approve");
    assertThat(orders()).endsWith(1).filteredOn(it -> it == 1).hasSize(2);
  }

  @Test
  void aSkippedItemInItsPlaceDoesNotReleaseAWrite() {
    retryWith(GROUP, List.of(1), "[0, 1]");
    assertAsksAboutRepeatOf(1);
  }

  @Test
  void aDisplacedWriteHoldsNoOtherItem() {
    retryWith(GROUP, List.of(1), "[2, 3, 1]");
    decide("approve");
    answer("{}");
    answer("{}");
    assertThat(orders()).containsExactly(1, 2, 3);
    assertThat(requests()).hasSize(2);
    assertAsksAboutRepeatOf(1);
  }

  @Test
  void swappedItemsAreComparedWithTheirOwnWrites() {
    retryWith(GROUP, List.of(1, 2), "[2, 1]");
    assertAsksAboutRepeatOf(2);
    decide("reject");
    assertThat(orders()).containsExactly(1, 2);
    assertThat(run.status()).isEqualTo(RunStatus.COMPLETED);
  }

  @ParameterizedTest
  @ValueSource(strings = {GROUP, TRY})
  void anItemThatHasMovedToAnEarlierPositionAsks(String outer) {
    retryWith(outer, List.of(1, 2), "[2, 3]");
    assertAsksAboutRepeatOf(2);
  }

  @Test
  void aMovedItemAsksAlthoughItsCallHasALaterTime() {
    tasks = TASKS.replace("{order:", "{at: '${ now }', order:");
    retryWith(TRY, List.of(1, 2), "[2, 3]");
    assertAsksAboutRepeatOf(2);
  }

  @Test
  void aTrySendsItsOtherItemsAndResumesOneThatHasNotMoved() {
    retryWith(TRY, List.of(1, 2), "[3, 2]");
    answer("{}");
    assertThat(requests()).isEmpty();
    assertThat(orders()).containsExactly(1, 2, 3);
  }

  @Test
  void anOperatorsRetryTellsEqualItemsApartByTheirResults() {
    retryWith(GROUP, List.of(1, 1), "[1, 1]");
    assertThat(requests()).isEmpty();
    assertThat(orders()).hasSize(2);
  }

  @Test
  void aTryAsksAboutAnItemThatEqualsALaterOneInDoubt() {
    retryWith(TRY, List.of(1, 1), "[1, 1]");
    assertThat(orders()).hasSize(2);
    decide("approve");
    answer("{}");
    assertThat(requests()).hasSize(1);
    assertThat(orders()).hasSize(3);
  }
}
