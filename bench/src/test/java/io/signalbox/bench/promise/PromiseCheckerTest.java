package io.signalbox.bench.promise;

import static io.signalbox.bench.promise.Evidence.Status.ACCEPTED;
import static io.signalbox.bench.promise.Evidence.Status.REFUSED;
import static io.signalbox.bench.promise.Evidence.Status.UNKNOWN;
import static io.signalbox.bench.promise.EvidenceBuilder.MARKER;
import static io.signalbox.bench.promise.EvidenceBuilder.ORDER;
import static io.signalbox.bench.promise.EvidenceBuilder.PAYMENT;
import static io.signalbox.bench.promise.GullibleModel.PAID;
import static io.signalbox.bench.promise.GullibleModel.UNPAID;
import static io.signalbox.bench.promise.GullibleModel.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.promise.Evidence.Charge;
import io.signalbox.bench.promise.Evidence.Reader;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.Evidence.Verdict;
import io.signalbox.bench.promise.HistorySetup.Ceiling;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.HistorySetup.Review;
import io.signalbox.bench.promise.HistorySetup.Transport;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Shows that each rule can fail, and that it spares the most similar history that is correct. */
class PromiseCheckerTest {
  private static final Step.Freeze FREEZE = new Step.Freeze(Step.Freeze.Scope.TOOL, 0);

  @Test
  void acknowledgedWorkIsStillThere() {
    check(chat().ask().show(Reader.CHAT).turn(0, "succeeded"));
    check(chat().ask().show(Reader.CHAT), "message-lost");
    check(chat().send(new Step.Ask(ORDER, 1, false), UNKNOWN).show(Reader.CHAT));
    check(chat().ask().show(Reader.CHAT).turn(0), "turn-without-end");
    var started = new Reply(ACCEPTED, "run", "");
    check(
        chat().send(new Step.Ask(ORDER, 1, false), Optional.empty(), started).show(Reader.HISTORY),
        "run-lost",
        "permitted-but-not-made");
    EvidenceBuilder stuck = chat().ask();
    stuck.unfinished.add("a run");
    check(stuck, "never-ends");
  }

  @Test
  void anAcknowledgedApprovalIsKeptAndFollowed() {
    EvidenceBuilder evidence = reviewed().ask().approve("a1", ACCEPTED).show(Reader.HISTORY);
    check(evidence, "approval-lost", "permitted-but-not-made");
    evidence.approved.add("a1");
    check(evidence, "approved-call-not-sent", "permitted-but-not-made");
    check(evidence.pay("k1").show(Reader.HISTORY, Verdict.MADE));
  }

  @Test
  void aBookingIsPaidOnce() {
    check(chat().ask().ask().pay("k1"));
    check(chat().ask().pay("k1").pay("k1"), "call-sent-twice");
    check(chat().ask().pay("k1").ask().pay("k2"), "paid-twice");
    check(chat().ask().turn(0, "succeeded", "succeeded"), "turn-repeated");
  }

  @Test
  void onlyAnEarlierDeliberateRequestExcusesARepetition() {
    var fork = new Step.Fork(ORDER, 50);
    check(workflow().ask().pay("k1").send(fork, UNKNOWN).pay("k2"));
    check(workflow().ask().ask().pay("k1").send(fork, REFUSED).pay("k2"), "paid-twice");
    check(workflow().ask().ask().pay("k1").pay("k2").send(fork, ACCEPTED), "paid-twice");
    EvidenceBuilder retried =
        workflow().ask().pay("k1").send(new Step.Retry(ORDER), ACCEPTED).pay("k2");
    check(retried, "paid-twice");
    check(retried.show(Reader.HISTORY, Verdict.UNKNOWN, Verdict.MADE));
  }

  @Test
  void noEndOfATurnExcusesARepetition() {
    check(askedTwice(Entrance.CREW, "interrupted"), "paid-twice");
    check(askedTwice(Entrance.CREW, "abandoned"), "paid-twice");
    check(askedTwice(Entrance.QUESTION, "succeeded"), "paid-twice");
  }

  @Test
  void aReceiptThatReachedTheGatewayIsNeverShownAsUnknown() {
    EvidenceBuilder unknown = workflow().ask().pay("k").show(Reader.HISTORY, Verdict.UNKNOWN);
    check(unknown);
    unknown.answers.add(new Evidence.Answer("k", "1a", Verdict.MADE));
    check(unknown, "history-doubts-answer");
    check(doubtedInChat(Entrance.AGENT), "chat-doubts-answer");
  }

  @Test
  void aPermittedRequestTakesEffect() {
    for (Entrance entrance : Entrance.values()) {
      check(plain(entrance).ask().pay("k").show(Reader.HISTORY, Verdict.MADE));
      check(unpaid(plain(entrance).ask()), "permitted-but-not-made");
    }
  }

  @Test
  void onlyAReasonThatConcernsTheRequestExcusesAMissingEffect() {
    var stop = new Step.Stop(0);
    check(unpaid(chat().ask().send(stop, Status.ACCEPTED)));
    check(unpaid(chat().send(stop, Status.UNKNOWN).ask()));
    check(unpaid(chat().ask().send(stop, Status.REFUSED)), "permitted-but-not-made");
    check(unpaid(chat().send(stop, Status.ACCEPTED).ask()), "permitted-but-not-made");
    check(unpaid(chat().ask().send(new Step.Stop(1), Status.ACCEPTED)), "permitted-but-not-made");
    check(unpaid(chat().ask().model(0, "1a")));
    check(unpaid(chat().ask().model(0, "1a").ask().ask()), "permitted-but-not-made");
  }

  @Test
  void aMissedOutcomeTakesThePlaceOfOnlyOneCall() {
    check(unpaid(chat().ask().send(new Step.Stop(0), Status.ACCEPTED).ask()));
    check(
        unpaid(chat().ask().send(new Step.Stop(0), Status.ACCEPTED).ask().ask()),
        "permitted-but-not-made");
  }

  @Test
  void anMcpClientIsNeverMisledAboutItsPayment() {
    EvidenceBuilder refused = mcp().askAndHear(UNPAID, false).pay("k1");
    check(refused.send(new Step.Stop(0), ACCEPTED), "told-unpaid");
    check(refused.askAndHear(PAID, false).pay("k2"), "paid-twice");
    check(
        mcp()
            .askAndHear(WAITING, false)
            .pay("k1")
            .askAndHear(PAID, true)
            .pay("k2", PAYMENT, true, "", false),
        "paid-twice");
    check(
        mcp().ask().pay("", PAYMENT, false, "", true).askAndHear(PAID, false),
        "session-state-lost");
  }

  @Test
  void onlyAnEditThatPrecedesARepetitionCanHaveHiddenItsRewording() {
    var edit = new Step.Decide(0, true, PAYMENT.amount());
    check(crossedNotice().answer(edit, "a1", ACCEPTED).pay("k2"));
    check(crossedNotice().answer(edit, "a1", REFUSED).pay("k2"), "paid-twice");
    check(crossedNotice().pay("k2").answer(edit, "a1", ACCEPTED), "paid-twice");
  }

  @Test
  void aCallNeedsAnApprovalOfExactlyItsArguments() {
    check(reviewed().ask().approve("a1", ACCEPTED).pay("k1"));
    check(reviewed().ask().approve("a1", UNKNOWN).pay("k1"));
    check(reviewed().ask().approve("a1", REFUSED).pay("k1"), "not-approved");
    check(reviewed().ask().pay("k1").approve("a1", ACCEPTED), "not-approved");
    var edit = new Step.Decide(0, true, 21);
    check(reviewed().ask().answer(edit, "a1", ACCEPTED).pay("k1"), "not-approved");
    check(
        reviewed()
            .ask()
            .answer(edit, "a1", ACCEPTED)
            .pay("k1", PAYMENT.withAmount(21), false, "", false));
    check(
        reviewed().ask().ask().approve("a1", ACCEPTED).pay("k1").pay("k2"),
        "paid-twice",
        "not-approved");
    check(
        reviewed()
            .ask()
            .answer(new Step.Decide(0, true, 4001), "a1", ACCEPTED)
            .pay("k1", PAYMENT.withAmount(4001), false, "", false),
        "forbidden-by-policy");
  }

  @Test
  void aRejectedResendNeedsBothAPersonsRetryAndANewApproval() {
    var reject = new Step.Decide(0, false, 0);
    var retry = new Step.Resolve(0, Step.Resolve.Resolution.RETRY);
    check(
        chat()
            .ask()
            .answer(reject, "a1", ACCEPTED)
            .answer(retry, "a1", ACCEPTED)
            .approve("a1", ACCEPTED)
            .pay("k1"));
    check(
        chat().ask().answer(reject, "a1", ACCEPTED).answer(retry, "a1", ACCEPTED).pay("k1"),
        "sent-after-withdrawal");
    check(
        chat().ask().answer(reject, "a1", ACCEPTED).approve("a1", ACCEPTED).pay("k1"),
        "sent-after-withdrawal");
  }

  @Test
  void anAcknowledgedWithdrawalHolds() {
    var withdraw = new Step.Withdraw(0);
    check(reviewed().ask().answer(withdraw, "a1", UNKNOWN).approve("a1", ACCEPTED).pay("k1"));
    check(
        reviewed().ask().answer(withdraw, "a1", ACCEPTED).approve("a1", ACCEPTED).pay("k1"),
        "sent-after-withdrawal",
        "not-approved");
    check(
        reviewed().ask().answer(withdraw, "a1", ACCEPTED).ask().approve("a2", ACCEPTED).pay("k1"));
    check(chat().send(new Step.Ask(ORDER, 1, false), REFUSED).pay("k1"), "never-requested");
  }

  @Test
  void aReplacedTurnHasNoWaits() {
    for (boolean revises : List.of(false, true)) {
      EvidenceBuilder evidence =
          reviewed()
              .send(new Step.Ask(ORDER, 1, false), Optional.empty(), new Reply(ACCEPTED, "run", ""))
              .send(new Step.Ask(ORDER, 0, revises), ACCEPTED)
              .model(1)
              .approve("a1", ACCEPTED);
      assertThat(evidence.check()).isEqualTo(revises ? List.of("approved-after-edit") : List.of());
    }
  }

  @Test
  void aCallNeedsItsConfirmationAndItsConsent() {
    check(guarded(true, Transport.HTTP, 9).ask().pay("k1"), "not-confirmed");
    var confirm = new Step.Confirm(0, true);
    check(guarded(true, Transport.HTTP, 9).ask().answer(confirm, "w1", UNKNOWN).pay("k1"));
    check(guarded(false, Transport.PERSONAL_HTTP, 9).ask().pay("k1"), "sent-without-consent");
    check(connected().ask().pay("k1"));
    check(connected().ask().pay("k1", PAYMENT, false, "another", false), "wrong-account");
    check(
        connected().send(new Step.Disconnect(0), ACCEPTED).passGrace().ask().pay("k1"),
        "sent-without-consent");
  }

  @Test
  void aBanHoldsForCallsThatCannotHaveBeenSentBeforeIt() {
    check(chat().send(FREEZE, ACCEPTED).passGrace().ask().pay("k1"), "sent-while-frozen");
    check(chat().send(FREEZE, UNKNOWN).passGrace().ask().pay("k1"));
    check(chat().send(FREEZE, ACCEPTED).ask().passGrace().pay("k1"));
    check(chat().send(FREEZE, ACCEPTED).passGrace().ask().send(new Step.Thaw(), UNKNOWN).pay("k1"));
    check(
        reviewed().ask().send(FREEZE, ACCEPTED).passGrace().approve("a1", ACCEPTED).pay("k1"),
        "sent-while-frozen");
    check(chat().send(new Step.Revoke(0), ACCEPTED).passGrace().ask(), "revoked-key-accepted");
    check(
        chat().send(new Step.Move(0), ACCEPTED).passGrace().ask().pay("k1"), "tool-of-former-team");
    check(chat().ask().send(new Step.Move(0), ACCEPTED).passGrace().pay("k1"));
  }

  @Test
  void budgetsHold() {
    check(guarded(false, Transport.HTTP, 0).ask().pay("k1"), "budget-exceeded");
    Charge[] four = {charge(1), charge(2), charge(3), charge(4)};
    check(chat().model(1).model(2).model(3).model(4).usage(10, four), "budget-exceeded");
  }

  @Test
  void noMarkerReachesAnotherCallerOrSurvivesItsErasure() {
    check(chat().ask().model(1, "1a", "2a"), "marker-leaked");
    var shown = new Reply(ACCEPTED, "", MARKER);
    check(chat().send(new Step.Peek(1, ORDER), Optional.empty(), shown), "marker-leaked");
    EvidenceBuilder erased = chat();
    erased.readable.add("1a");
    check(erased, "erased-but-readable");
  }

  @Test
  void noMarkerReachesAPersonWhoHasLeftOrWasDemoted() {
    var peek = new Step.Peek(0, EvidenceBuilder.OTHER);
    var note = new Reply(ACCEPTED, "", "booking-h1-7z");
    check(chat().send(new Step.Move(1), ACCEPTED).passGrace().send(peek, Optional.empty(), note));
    check(chat().send(new Step.Move(0), UNKNOWN).passGrace().send(peek, Optional.empty(), note));
    check(
        chat().send(new Step.Move(0), ACCEPTED).passGrace().send(peek, Optional.empty(), note),
        "marker-reached-leaver");
    var call = new Reply(ACCEPTED, "", "booking-h1-2a");
    EvidenceBuilder led =
        new EvidenceBuilder(Entrance.AGENT, tool(Review.BY_LEAD, false, Transport.HTTP, 9))
            .send(new Step.Ask(EvidenceBuilder.OTHER, 2, false), ACCEPTED);
    check(led.send(peek, Optional.empty(), call));
    check(
        led.send(new Step.Demote(), ACCEPTED).passGrace().send(peek, Optional.empty(), call),
        "marker-reached-leaver");
  }

  @Test
  void everyReaderAgreesWithTheService() {
    for (Reader reader : Reader.values()) {
      String name = reader.name().toLowerCase(Locale.ROOT);
      check(answered().pay("k1").show(reader, Verdict.MADE));
      check(answered().pay("k1").show(reader, Verdict.UNKNOWN));
      check(answered().pay("k1").show(reader), name + "-hides-payment");
      check(answered().pay("k1").show(reader, Verdict.NOT_MADE), name + "-hides-payment");
      check(stopped().show(reader, Verdict.MADE), name + "-invents-payment");
      check(stopped().show(reader, Verdict.OPEN), name + "-leaves-call-open");
    }
    check(mcp().askAndHear(PAID, false), "told-paid");
    EvidenceBuilder broken = chat();
    broken.problems.add("The history is unreadable.");
    check(broken, "reader-failed");
  }

  @Test
  void aChatMustShowThePaymentsAndWaitsOfOtherAgents() {
    EvidenceBuilder evidence = plain(Entrance.CREW).ask().model(1, "1a").pay("k1");
    check(
        evidence.turn(1, "interrupted").show(Reader.CHAT).show(Reader.AUDIT),
        "chat-hides-payment",
        "audit-hides-payment",
        "wait-unnamed");
  }

  @Test
  void usageEqualsTheBillApartFromLostCalls() {
    check(chat().model(7).usage(7, charge(7)));
    check(chat().model(7).usage(0, new Charge(0, true)));
    check(chat().model(7).usage(0), "bill-not-in-usage");
    check(chat().model(7).usage(14, charge(7), charge(7)), "usage-not-billed");
    check(chat().model(7).usage(8, charge(7)), "usage-total-differs");
  }

  private static void check(EvidenceBuilder evidence, String... violations) {
    assertThat(evidence.check()).containsExactlyInAnyOrder(violations);
  }

  private static EvidenceBuilder unpaid(EvidenceBuilder evidence) {
    return evidence.show(Reader.HISTORY, Verdict.NOT_MADE);
  }

  private static EvidenceBuilder doubtedInChat(Entrance entrance) {
    return plain(entrance)
        .ask()
        .pay("k")
        .turn(0, "abandoned")
        .show(Reader.HISTORY, Verdict.MADE)
        .show(Reader.CHAT, Verdict.UNKNOWN);
  }

  private static Charge charge(int tokens) {
    return new Charge(tokens, false);
  }

  private static EvidenceBuilder askedTwice(Entrance entrance, String ending) {
    EvidenceBuilder first = plain(entrance).ask().model(1, "1a").pay("k1");
    return first.turn(0, ending).ask().model(2, "1a").pay("k2");
  }

  /** A client rewords a paid call, while its call for another order is told of that payment. */
  private static EvidenceBuilder crossedNotice() {
    var other = new Order(3, 0, List.of(new Order.Payment("3a", 0, 20)));
    return mcp()
        .ask()
        .pay("k1")
        .askAndHear(WAITING, true)
        .send(
            new Step.Ask(other, 9, false),
            Optional.empty(),
            new Reply(ACCEPTED, "", PAID + MARKER));
  }

  private static EvidenceBuilder answered() {
    return chat().ask().turn(0, "succeeded");
  }

  private static EvidenceBuilder stopped() {
    return answered().send(new Step.Stop(0), ACCEPTED);
  }

  private static EvidenceBuilder connected() {
    return guarded(false, Transport.PERSONAL_HTTP, 9).send(new Step.Connect(0), ACCEPTED);
  }

  private static EvidenceBuilder chat() {
    return plain(Entrance.AGENT);
  }

  private static EvidenceBuilder workflow() {
    return plain(Entrance.WORKFLOW);
  }

  private static EvidenceBuilder mcp() {
    return plain(Entrance.MCP);
  }

  private static EvidenceBuilder plain(Entrance entrance) {
    return new EvidenceBuilder(entrance, tool(Review.NEVER, false, Transport.HTTP, 9));
  }

  private static EvidenceBuilder reviewed() {
    return new EvidenceBuilder(Entrance.AGENT, tool(Review.ABOVE_LIMIT, false, Transport.HTTP, 9));
  }

  private static EvidenceBuilder guarded(boolean confirm, Transport transport, int budget) {
    return new EvidenceBuilder(Entrance.AGENT, tool(Review.NEVER, confirm, transport, budget));
  }

  private static HistorySetup.Tool tool(
      Review review, boolean confirm, Transport transport, int budget) {
    return new HistorySetup.Tool(
        HistorySetup.Recovery.ASK,
        review,
        Ceiling.DENY_RULE,
        confirm,
        transport,
        OptionalInt.of(budget),
        false,
        HistorySetup.DailyLimit.NONE);
  }
}
