package io.signalbox.engine.run.action;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.policy.condition.ActionHistory.Window;
import io.signalbox.engine.run.action.ActionRow.Report;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ActionLedgerTest {
  private static final Owner ANN = Owner.of("user:ann");
  private static final ActionScope CHAT = ActionScope.ofSession(new SessionId("t", "a", "s"));
  private static final ActionScope MCP = ActionScope.ofMcpCaller(ANN);

  private static ActionRow.Call call(String run, ActionScope conversation, String arguments) {
    var content = new ActionRow.Content(arguments, Optional.empty(), Optional.empty());
    return new ActionRow.Call(
        run, 2, "pay", "", ANN, run, Optional.of(conversation), List.of(), content);
  }

  private static ActionRow earlier(
      ActionScope conversation, CallState state, Report report, RunStatus run) {
    return new ActionRow(
            call("first", conversation, "paris"),
            new ActionRow.Progress(Optional.of(state), Instant.EPOCH, true, false),
            new ActionRow.Delivery(report, Optional.empty(), false))
        .resolve(run, run);
  }

  /** Returns the earlier action's next report, or nothing if the next call is sent. */
  private static Optional<Report> answer(ActionRow earlier, String arguments) {
    var facts =
        new ActionLedger.Facts(
            "key", List.of(earlier), Map.of(), Set.of(), Map.of(), ActionLineage.NONE);
    ActionLedger ledger = new ActionLedger("second", facts);
    ActionRow.Call next = call("second", earlier.call().conversation().orElseThrow(), arguments);
    List<ActionRow> owed =
        ledger.findOwed(new ActionQuery.Owed(next), Set.of(), List.of(), Instant.EPOCH);
    ledger.answer(next, owed, false);
    return owed.stream()
        .findFirst()
        .map(
            it ->
                ledger.told().isEmpty()
                    ? it.delivery().report()
                    : ledger.told().getFirst().delivery().report());
  }

  @Test
  void onlyAnEqualCallUsesUpTheAnswerOfACancelledRequest() {
    ActionRow cancelled = earlier(MCP, CallState.UNKNOWN, Report.PENDING, RunStatus.CANCELLED);
    ActionRow mentioned = earlier(MCP, CallState.SUCCEEDED, Report.MENTIONED, RunStatus.CANCELLED);

    assertThat(answer(cancelled, "paris")).contains(Report.REPORTED);
    assertThat(answer(cancelled, "paris.")).contains(Report.MENTIONED);
    assertThat(answer(mentioned, "paris.")).isEmpty();
    assertThat(answer(mentioned, "paris")).contains(Report.REPORTED);
  }

  @Test
  void aRunIsOwedItsOwnWaitingCallOnlyIfThatWasEditedToTheNewArguments() {
    ActionRow waiting =
        earlier(CHAT, CallState.AWAITING_DECISION, Report.PENDING, RunStatus.WAITING);
    var facts =
        new ActionLedger.Facts(
            "key", List.of(waiting), Map.of(), Set.of(), Map.of(), ActionLineage.NONE);
    var content = new ActionRow.Content("rome", Optional.empty(), Optional.empty());
    var twin =
        new ActionQuery.Owed(
            new ActionRow.Call(
                "first", 3, "pay", "", ANN, "first", Optional.of(CHAT), List.of(), content));
    var ledger = new ActionLedger("first", facts);

    assertThat(ledger.findOwed(twin, Set.of(), List.of(), Instant.EPOCH)).isEmpty();
    assertThat(ledger.findOwed(twin, Set.of("first-2"), List.of(), Instant.EPOCH)).hasSize(1);
  }

  @Test
  void anEqualCallIsAnsweredForAsLongAsTheEarlierOneIsOpen() {
    for (CallState state : List.of(CallState.AWAITING_DECISION, CallState.UNKNOWN)) {
      assertThat(answer(earlier(MCP, state, Report.MENTIONED, RunStatus.WAITING), "paris"))
          .contains(Report.MENTIONED);
    }
    ActionRow waiting =
        earlier(CHAT, CallState.AWAITING_DECISION, Report.PENDING, RunStatus.WAITING);

    assertThat(answer(waiting, "paris")).contains(Report.PENDING);
    assertThat(answer(waiting, "rome")).isEmpty();
  }

  @Test
  void aRequesterThatGetsItsAnswerIsOwedNothing() {
    assertThat(
            answer(
                earlier(CHAT, CallState.SUCCEEDED, Report.PENDING, RunStatus.COMPLETED), "paris"))
        .isEmpty();
    assertThat(answer(earlier(MCP, CallState.SENT, Report.PENDING, RunStatus.RUNNING), "rome"))
        .isEmpty();
    assertThat(answer(earlier(MCP, CallState.UNKNOWN, Report.PENDING, RunStatus.FAULTED), "paris"))
        .isEmpty();
    assertThat(
            answer(earlier(CHAT, CallState.FAILED, Report.PENDING, RunStatus.CANCELLED), "paris"))
        .isEmpty();
  }

  @Test
  void aDelayedRequestIsOwedAnOutcomeThatWasToldAfterItWasMade() {
    Instant told = Instant.EPOCH.plusSeconds(10);
    ActionRow paid = earlier(MCP, CallState.SUCCEEDED, Report.REPORTED, RunStatus.COMPLETED);
    ActionRow row = paid.with(paid.delivery().with(McpReceipt.NONE.withToldAt(told)));
    ActionRow.Call next = call("second", MCP, "paris");

    assertThat(new ActionQuery.Owed(next, Optional.of(told.minusMillis(1)), false).matches(row))
        .isTrue();
    assertThat(new ActionQuery.Owed(next, Optional.of(told), false).matches(row)).isFalse();
  }

  @Test
  void aDelayedRewordingIsOwedANoticeThatOvertookIt() {
    Instant told = Instant.EPOCH.plusSeconds(10);
    ActionRow paid = earlier(MCP, CallState.SUCCEEDED, Report.MENTIONED, RunStatus.COMPLETED);
    ActionRow row = paid.with(paid.delivery().with(McpReceipt.NONE.withToldAt(told)));
    ActionRow.Call next = call("second", MCP, "Paris, France");

    assertThat(new ActionQuery.Owed(next, Optional.of(told.minusMillis(1)), false).matches(row))
        .isTrue();
    assertThat(new ActionQuery.Owed(next, Optional.of(told), false).matches(row)).isFalse();
  }

  @Test
  void aCallThatWaitsAndIsDecidedAgainInOneBatchKeepsItsArguments() {
    ActionLedger ledger = new ActionLedger("first", ActionLedger.Facts.NONE);
    RunEvent requested =
        new RunEvent.ToolRequested(
            2,
            1,
            "/do/0",
            new SessionId("t", "a", "s"),
            "c1",
            "pay",
            Json.object(),
            "agent-tools",
            Optional.empty());

    ledger.claim(call("first", CHAT, "paris"), Instant.EPOCH);
    ledger.add(List.of(requested), Instant.EPOCH);
    ledger.claim(call("first", CHAT, ""), Instant.EPOCH);

    assertThat(ledger.claims()).map(it -> it.call().content().arguments()).containsExactly("paris");
  }

  @Test
  void aRenewedClaimStaysEqualToARepeatInTheSameBatch() {
    ActionRow waiting = earlier(MCP, CallState.HELD, Report.MENTIONED, RunStatus.WAITING);
    var facts =
        new ActionLedger.Facts(
            "key", List.of(waiting), Map.of(), Set.of(), Map.of(), ActionLineage.NONE);
    ActionLedger ledger = new ActionLedger("first", facts);
    var repeat = new ActionQuery.Owed(call("second", MCP, "paris"));

    ledger.claim(call("first", MCP, ""), Instant.EPOCH);

    assertThat(ledger.findOwed(repeat, Set.of(), List.of(), Instant.EPOCH)).hasSize(1);
    assertThat(ledger.claims()).map(it -> it.call().content().arguments()).containsExactly("");
  }

  @Test
  void aLostClaimIgnoresTheTaskThatGetsItsNumber() {
    ActionRow lost = ActionRow.requested(call("first", CHAT, "paris"), Instant.EPOCH);
    RunEvent other =
        new RunEvent.TaskCompleted(
            2, "/do/0", Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    assertThat(lost.after(List.of(other), Instant.EPOCH).mayTakeEffect()).isFalse();
  }

  @Test
  void aCallThatABudgetDelaysStaysInTheWindowAndIsDatedWhenItIsSent() {
    Instant now = Instant.EPOCH.plus(Duration.ofDays(1));
    var hour =
        new ActionQuery.History("user:ann", false, new Window("pay", Duration.ofHours(1)), now, "");
    ActionRow held = earlier(MCP, CallState.HELD, Report.PENDING, RunStatus.WAITING);
    ActionRow sent = earlier(MCP, CallState.SENT, Report.PENDING, RunStatus.RUNNING);
    RunEvent release =
        new RunEvent.CallDispatched(
            2,
            "/do/0",
            "first-2",
            2,
            CallKind.TOOL,
            "pay",
            Json.object(),
            Optional.empty(),
            OnUnknownOutcome.ASK,
            now,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    assertThat(hour.matches(held)).isTrue();
    assertThat(hour.matches(held.after(List.of(release), now))).isTrue();
    assertThat(hour.matches(sent)).isFalse();
  }
}
