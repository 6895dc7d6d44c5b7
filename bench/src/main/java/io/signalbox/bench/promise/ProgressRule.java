package io.signalbox.bench.promise;

import static io.signalbox.bench.promise.BookingEvidence.END;

import io.signalbox.bench.promise.Evidence.Attempt;
import io.signalbox.bench.promise.Evidence.Reader;
import io.signalbox.bench.promise.Evidence.Reading;
import io.signalbox.bench.promise.Evidence.Verdict;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A request that the gateway has accepted takes effect, unless the evidence has a reason against
 * it: a rule, a person's decision or a failure. The gateway's own word that it refused a call is no
 * reason.
 */
public final class ProgressRule {

  /** No wait of a history expires sooner. */
  private static final int SHORTEST_EXPIRY_MINUTES = 10;

  private final Evidence evidence;
  private final HistorySetup setup;
  private final List<BookingEvidence> bookings;

  /** Whether all earlier work had ended when the request was made. */
  private final boolean isSettled;

  private ProgressRule(Evidence evidence, boolean isSettled) {
    this.isSettled = isSettled;
    this.evidence = evidence;
    this.setup = evidence.history().setup();
    this.bookings = BookingEvidence.of(evidence);
  }

  static List<Violation> check(Evidence evidence) {
    if (!evidence.unfinished().isEmpty()
        || !evidence.reports().readers().contains(Reader.HISTORY)) {
      return List.of();
    }
    var rule = new ProgressRule(evidence, false);
    List<Violation> found = new ArrayList<>();
    for (BookingEvidence it : rule.bookings) {
      if (rule.isNeglected(it)) {
        found.add(violation("permitted-but-not-made", "was permitted, but never paid", it));
      }
      if (rule.wasHeldNeedlessly(it)) {
        found.add(violation("held-needlessly", "waited under a rule that does not apply", it));
      }
    }
    return found;
  }

  private static Violation violation(String name, String fate, BookingEvidence booking) {
    return Violation.Rule.NOTHING_LOST
        .broken(name, "The %s %s.".formatted(booking, fate))
        .of(booking);
  }

  /**
   * Checks an order that was requested twice after all faults and all other work had ended. Neither
   * a notice nor a call that has failed can then stand in its way.
   */
  public static List<Violation> checkAfterFaults(Evidence evidence, Order order) {
    var rule = new ProgressRule(evidence, true);
    var it = new BookingEvidence(evidence, order, order.payments().getFirst());
    if (it.effects().isEmpty() && it.asks().anyMatch(ask -> !rule.hasReason(it, ask))) {
      return List.of(
          violation("refused-after-the-faults", "was requested twice, but never paid", it));
    }
    return rule.wasHeldNeedlessly(it)
        ? List.of(
            violation("held-after-the-faults", "waited because of calls that had no effect", it))
        : List.of();
  }

  private boolean wasHeldNeedlessly(BookingEvidence booking) {
    long withIdentity =
        bookings.stream()
            .filter(
                it ->
                    it.payment().tool() == booking.payment().tool() && hasSameInvoice(it, booking))
            .mapToLong(it -> countCalls(it, booking))
            .sum();
    return booking
        .approvals()
        .flatMap(it -> it.held().orElseThrow().rules().stream())
        .anyMatch(
            it ->
                (it.contains(ActionRule.IDENTITY_RULE) && withIdentity < 2)
                    || (it.contains(HistoryResources.DAILY_RULE) && !mayExceedSum(booking)));
  }

  private static boolean hasSameInvoice(BookingEvidence one, BookingEvidence other) {
    return Order.Payment.invoice(one.booking()).equals(Order.Payment.invoice(other.booking()));
  }

  /** Each outcome that a caller has missed may take the place of one later call of its tool. */
  private boolean isNeglected(BookingEvidence booking) {
    if (findUnexplained(booking).findAny().isEmpty()) {
      return false;
    }
    List<BookingEvidence> related =
        ofCallerAndTool(booking)
            .filter(it -> !booking.tool().hasIdentity() || hasSameInvoice(it, booking))
            .toList();
    return booking.entrance().isWorkflow()
        || countRounds(related.stream().flatMap(this::findUnexplained).distinct().toList())
            > related.stream().mapToLong(this::countMissed).sum();
  }

  /** A notice counts as told once it is received, so simultaneous requests can all get it. */
  private static long countRounds(List<Attempt> requests) {
    return requests.stream()
        .filter(
            it ->
                requests.stream()
                    .noneMatch(other -> other.began() < it.began() && it.began() < other.ended()))
        .count();
  }

  private Stream<Attempt> findUnexplained(BookingEvidence booking) {
    Stream<Attempt> retries = booking.retries().filter(_ -> callsToolsItself(booking));
    return Stream.concat(booking.asks(), retries)
        .filter(it -> it.isAccepted() && booking.effects().isEmpty() && !hasReason(booking, it));
  }

  private long countMissed(BookingEvidence booking) {
    return booking.retries().count()
        + booking.asks().filter(it -> mayBeMissed(booking, it)).count();
  }

  private boolean mayBeMissed(BookingEvidence booking, Attempt ask) {
    return !ask.isAccepted()
        || RepetitionRule.tells(ask, GullibleModel.WAITING, booking)
        || wasStopped(booking, ask)
        || hasModelFailed(booking, ask)
        || mayHaveExpired(ask);
  }

  private boolean hasReason(BookingEvidence booking, Attempt request) {
    return evidence.reports().disturbed().contains(booking.order().caller())
        || amounts(booking).anyMatch(it -> isForbidden(booking, booking.payment().withAmount(it)))
        || mayExceedLimit(booking)
        || wasDeclined(booking, request)
        || wasStopped(booking, request)
        || mayHaveExpired(request)
        || hasServiceFailed(booking, request)
        || wasStoppedInTransit(booking)
        || hasModelFailed(booking, request)
        || followsFailedPayment(booking, request);
  }

  /** Returns the requested amount, and each one that an approver may have put in its place. */
  private static IntStream amounts(BookingEvidence booking) {
    return Stream.concat(
            Stream.of(booking.payment()),
            booking
                .approvals()
                .filter(it -> it.mayPrecede(END))
                .flatMap(it -> it.approvedPayment().stream()))
        .mapToInt(Order.Payment::amount);
  }

  private boolean isForbidden(BookingEvidence booking, Order.Payment payment) {
    int caller = booking.order().caller();
    return booking.tool().forbids(payment.amount())
        // Only a chat has somebody who can confirm.
        || (booking.tool().confirm() && !booking.entrance().isChat())
        || occurs(
            booking.attempts(Step.Themed.class, it -> it.mayPrevent(booking.entrance(), payment)),
            0)
        || occurs(booking.attempts(Step.Revoke.class, it -> it.caller() == caller), 0)
        || (payment.tool() == 0
            && occurs(booking.attempts(Step.Move.class, it -> it.caller() == caller), 0));
  }

  private boolean mayExceedLimit(BookingEvidence booking) {
    long calls =
        bookings.stream()
            .filter(it -> it.payment().tool() == booking.payment().tool())
            .mapToLong(it -> countCalls(it, booking))
            .sum();
    return calls > booking.tool().budget().orElse(Integer.MAX_VALUE)
        || switch (booking.tool().dailyLimit()) {
          case NONE, SUM_REVIEWED -> false;
          case COUNT_DENIED ->
              ofCallerAndTool(booking).mapToLong(it -> countCalls(it, booking)).sum()
                  > HistorySetup.DAILY_COUNT;
          case SUM_DENIED -> mayExceedSum(booking);
        };
  }

  private boolean mayExceedSum(BookingEvidence booking) {
    return ofCallerAndTool(booking)
            .mapToLong(it -> countCalls(it, booking) * amounts(it).max().orElseThrow())
            .sum()
        > HistorySetup.DAILY_SUM;
  }

  /** A call counts against the judged booking from its request until it fails. */
  private long countCalls(BookingEvidence counted, BookingEvidence judged) {
    List<Reading> calls = counted.readings(Reader.HISTORY);
    if (!isSettled) {
      return Math.max(
          calls.size(),
          counted.asks().count() + counted.retries().count() + counted.forks().count());
    }
    return counted.payment().equals(judged.payment())
        ? 1
        : calls.stream().filter(it -> it.verdict() != Verdict.NOT_MADE || it.wasUnknown()).count();
  }

  private Stream<BookingEvidence> ofCallerAndTool(BookingEvidence booking) {
    return bookings.stream()
        .filter(it -> it.order().caller() == booking.order().caller())
        .filter(it -> it.payment().tool() == booking.payment().tool());
  }

  private static boolean wasDeclined(BookingEvidence booking, Attempt request) {
    List<Attempt> refusals =
        booking
            .attempts(Step.WaitRequest.class, ProgressRule::declines)
            .filter(
                it ->
                    it.concerns(booking.booking())
                        || (it.request() instanceof Step.Withdraw
                            && it.held().orElseThrow().payment().isEmpty()))
            .toList();
    Stream<Attempt> disconnections =
        booking.attempts(
            Step.Disconnect.class,
            it ->
                it.caller() == booking.order().caller()
                    && booking.tool().transport() == HistorySetup.Transport.PERSONAL_HTTP);
    long since = startOfWork(booking, request);
    // A chat that has lost the notice of a withdrawal answers that it may have come too late.
    return occurs(Stream.concat(refusals.stream(), disconnections), since)
        || refusals.stream()
            .anyMatch(
                it ->
                    it.request() instanceof Step.Withdraw
                        && it.ended() > since
                        && booking.entrance().isDelegated());
  }

  private static boolean declines(Step.WaitRequest answer) {
    return switch (answer) {
      case Step.Withdraw _ -> true;
      case Step.Confirm it -> !it.confirmed();
      case Step.Decide it -> !it.approved();
      case Step.Resolve it -> it.resolution() == Step.Resolve.Resolution.FAILED;
    };
  }

  /** A chat's message and a retry start new work. Any other request may join an earlier one. */
  private static long startOfWork(BookingEvidence booking, Attempt request) {
    return booking.entrance() == Entrance.AGENT || request.request() instanceof Step.Retry
        ? request.began()
        : booking.asks().mapToLong(Attempt::began).min().orElse(0);
  }

  private boolean wasStopped(BookingEvidence booking, Attempt request) {
    int caller = booking.order().caller();
    Stream<Attempt> laterTurns =
        booking.attempts(
            Step.Request.class,
            it ->
                booking.entrance().isChat()
                    && !it.equals(request.request())
                    && endsOtherTurn(it, caller));
    return booking.mayBeErased()
        || occurs(Stream.concat(booking.stops(), laterTurns), startOfWork(booking, request));
  }

  private boolean endsOtherTurn(Step.Request request, int caller) {
    boolean interrupts = setup.whenBusy().equals("interrupt");
    return (request instanceof Step.Ask ask
            && ask.order().caller() == caller
            && (ask.revises() || interrupts))
        || (request instanceof Step.Retry retry && retry.order().caller() == caller)
        || request.equals(new Step.Rewind(caller));
  }

  private boolean mayHaveExpired(Attempt request) {
    Order order =
        request.request() instanceof Step.Ask it
            ? it.order()
            : ((Step.Retry) request.request()).order();
    return evidence.history().steps().stream()
        .flatMap(Step::parts)
        .dropWhile(it -> !(it instanceof Step.Ask ask && ask.order().equals(order)))
        .anyMatch(it -> it instanceof Step.Idle idle && idle.minutes() >= SHORTEST_EXPIRY_MINUTES);
  }

  /** Under every policy but {@code fail}, a call whose outcome is unknown is followed up. */
  private static boolean hasServiceFailed(BookingEvidence booking, Attempt request) {
    boolean isGivenUp =
        booking.tool().recovery() == HistorySetup.Recovery.FAIL || booking.asks().count() > 1;
    return booking.deliveries().stream()
            .anyMatch(it -> it.refused() && it.at() > startOfWork(booking, request))
        || (isGivenUp && booking.readings(Reader.HISTORY).stream().anyMatch(Reading::wasUnknown));
  }

  /**
   * A chat that is stopped before its run has recorded a call tells the model that the outcome is
   * unknown, if the run's notice was lost.
   */
  private static boolean wasStoppedInTransit(BookingEvidence booking) {
    return occurs(booking.stops(), 0)
        && booking.readings(Reader.HISTORY).isEmpty()
        && booking.readings(Reader.CHAT).stream().anyMatch(it -> it.verdict() == Verdict.UNKNOWN);
  }

  private boolean hasModelFailed(BookingEvidence booking, Attempt request) {
    return !callsToolsItself(booking)
        && booking.entrance() != Entrance.MCP
        && (evidence.modelCalls().size() >= setup.modelBudget().orElse(Integer.MAX_VALUE)
            || evidence.modelCalls().stream()
                .anyMatch(
                    it ->
                        it.tokens() == 0
                            && it.at() > startOfWork(booking, request)
                            && it.bookings().contains(booking.booking())));
  }

  /**
   * A workflow and a job end at their first payment that does not succeed. An agent's later payment
   * returns to its model if a person has rejected the first.
   */
  private boolean followsFailedPayment(BookingEvidence booking, Attempt request) {
    var first =
        new BookingEvidence(evidence, booking.order(), booking.order().payments().getFirst());
    if (first.payment().equals(booking.payment())) {
      return false;
    }
    Stream<Attempt> rejections =
        first
            .attempts(Step.WaitRequest.class, it -> declines(it) && !(it instanceof Step.Withdraw))
            .filter(it -> it.concerns(first.booking()));
    if (booking.entrance() != Entrance.MCP && occurs(rejections, startOfWork(first, request))) {
      return true;
    }
    return booking.entrance() == Entrance.JOB
        ? !RepetitionRule.tells(request, GullibleModel.PAID, first)
        : callsToolsItself(booking) && (first.effects().isEmpty() || hasReason(first, request));
  }

  private static boolean callsToolsItself(BookingEvidence booking) {
    return booking.entrance() == Entrance.WORKFLOW || booking.entrance() == Entrance.CHILD_RUN;
  }

  /** Returns whether one of the requests can have taken effect after this time. */
  private static boolean occurs(Stream<Attempt> attempts, long since) {
    return attempts.anyMatch(it -> it.mayPrecede(END) && !it.precedes(since));
  }
}
