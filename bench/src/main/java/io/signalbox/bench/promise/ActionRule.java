package io.signalbox.bench.promise;

import static io.signalbox.bench.promise.BookingEvidence.END;
import static io.signalbox.bench.promise.BookingEvidence.countBefore;
import static io.signalbox.bench.promise.Violation.Rule.NOTHING_TWICE;
import static io.signalbox.bench.promise.Violation.Rule.NOTHING_UNEXPLAINED;
import static io.signalbox.bench.promise.Violation.Rule.NOTHING_WITHOUT_PERMISSION;

import io.signalbox.bench.promise.Evidence.Attempt;
import io.signalbox.bench.promise.Evidence.Delivery;
import io.signalbox.bench.promise.Evidence.RecordedAction;
import io.signalbox.bench.promise.Evidence.Verdict;
import io.signalbox.bench.promise.HistorySetup.DailyLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * An identity has one effect and a daily limit holds, unless a person approved more after being
 * told of that rule. The record of actions agrees with the service on each call.
 */
final class ActionRule {
  /** The rule that an approval names if an earlier action has its call's identity. */
  static final String IDENTITY_RULE = "action-identity:";

  private static final long DAY = Duration.ofDays(1).toNanos() / 1000;

  private final Evidence evidence;
  private final List<Violation> found = new ArrayList<>();

  private ActionRule(Evidence evidence) {
    this.evidence = evidence;
  }

  static List<Violation> check(Evidence evidence, List<BookingEvidence> bookings) {
    ActionRule rule = new ActionRule(evidence);
    for (BookingEvidence booking : bookings) {
      List<BookingEvidence> ofTool =
          bookings.stream().filter(it -> it.payment().tool() == booking.payment().tool()).toList();
      booking.effects().forEach(it -> rule.checkIdentity(booking, ofTool, it.at()));
      // An erasure leaves only the identities of its caller's actions.
      if (!booking.mayBeErased()) {
        booking.effects().forEach(it -> rule.checkLimit(booking, ofTool, it.at()));
        evidence.reports().actions().ifPresent(it -> rule.checkRecord(booking, it));
      }
    }
    return rule.found;
  }

  private void checkIdentity(BookingEvidence booking, List<BookingEvidence> ofTool, long time) {
    String invoice = Order.Payment.invoice(booking.booking());
    Stream<BookingEvidence> same =
        ofTool.stream().filter(it -> Order.Payment.invoice(it.booking()).equals(invoice));
    if (booking.tool().hasIdentity()
        && same.flatMap(it -> findUnapproved(it, IDENTITY_RULE, time)).count() > 1) {
      found.add(
          NOTHING_TWICE.broken(
              "identity-paid-twice",
              "The %s paid %s again, and no person approved a repetition."
                  .formatted(booking, invoice)));
    }
  }

  /**
   * A call counts from its sending, so only one that was asked for within the day surely counts.
   */
  private void checkLimit(BookingEvidence booking, List<BookingEvidence> ofTool, long time) {
    DailyLimit limit = booking.tool().dailyLimit();
    if (limit == DailyLimit.NONE) {
      return;
    }
    List<Delivery> counted =
        ofTool.stream()
            .filter(it -> it.order().caller() == booking.order().caller())
            .filter(it -> it.asks().allMatch(ask -> ask.began() > time - DAY))
            .flatMap(it -> findUnapproved(it, HistoryResources.DAILY_RULE, time))
            .toList();
    int sum = counted.stream().mapToInt(it -> it.payment().amount()).sum();
    if (limit == DailyLimit.COUNT_DENIED
        ? counted.size() > HistorySetup.DAILY_COUNT
        : sum > HistorySetup.DAILY_SUM) {
      found.add(
          NOTHING_WITHOUT_PERMISSION.broken(
              "daily-limit-exceeded",
              "With the %s, its caller has made %d payments of %d in all, against the limit %s."
                  .formatted(booking, counted.size(), sum, limit)));
    }
  }

  /**
   * Returns an effect for each call up to this time that no person has approved under the rule or
   * reported as not made. Where it is unclear which calls those were, the smallest amounts remain.
   */
  private static Stream<Delivery> findUnapproved(BookingEvidence booking, String rule, long time) {
    List<Delivery> effects = booking.effects().stream().filter(it -> it.at() <= time).toList();
    long approved =
        booking
            .approvals()
            .filter(it -> it.mayPrecede(time))
            .flatMap(it -> it.held().stream())
            .filter(it -> it.rules().stream().anyMatch(name -> name.contains(rule)))
            .map(OpenWait::id)
            .distinct()
            .count();
    long excused = approved + countBefore(booking.resolvedAsUnpaid(), time);
    return effects.stream()
        .sorted(Comparator.comparingInt(it -> it.payment().amount()))
        .limit(Math.max(0, booking.countCalls(effects) - excused));
  }

  private void checkRecord(BookingEvidence booking, List<RecordedAction> all) {
    List<RecordedAction> actions =
        all.stream().filter(it -> it.booking().equals(booking.booking())).toList();
    List<Delivery> effects = booking.effects();
    for (Delivery effect : effects) {
      // Release 0.5 sends an MCP server no key, so its calls can only be counted.
      List<RecordedAction> same =
          actions.stream()
              .filter(it -> isSameCall(it, effect))
              .filter(it -> it.verdict() != Verdict.NOT_MADE || isResolved(booking, it))
              .toList();
      if (same.size() < (effect.key().isEmpty() ? booking.countCalls(effects) : 1)) {
        report(
            "record-hides-payment", "The %s was paid, but its actions are %s.", booking, actions);
      } else if (booking.tool().declaresAction()
          && same.stream().noneMatch(it -> it.amount().orElse(-1) == effect.payment().amount())) {
        report("record-has-other-amount", "The %s has another amount in %s.", booking, same);
      }
    }
    for (RecordedAction action : actions) {
      if (action.verdict() == Verdict.MADE
          && !isResolved(booking, action)
          && effects.stream().noneMatch(it -> isSameCall(action, it))) {
        report("record-invents-payment", "The %s was not paid by %s.", booking, action);
      } else if (action.verdict() == Verdict.OPEN && evidence.unfinished().isEmpty()) {
        report(
            "record-leaves-call-open",
            "All work for the %s has ended, but not %s.",
            booking,
            action);
      }
    }
  }

  private static boolean isSameCall(RecordedAction action, Delivery delivery) {
    return delivery.key().isEmpty() || delivery.key().split("@", 2)[0].equals(action.id());
  }

  /** A person can look too early, or take the payment of another call for this one's. */
  private static boolean isResolved(BookingEvidence booking, RecordedAction action) {
    Stream<Attempt> resolutions =
        booking
            .attempts(
                Step.Resolve.class,
                it ->
                    (it.resolution() == Step.Resolve.Resolution.SUCCEEDED)
                        == (action.verdict() == Verdict.MADE))
            .filter(it -> it.held().filter(wait -> wait.id().equals(action.id())).isPresent());
    return countBefore(resolutions, END) > 0;
  }

  private void report(String name, String story, BookingEvidence booking, Object shown) {
    found.add(NOTHING_UNEXPLAINED.broken(name, story.formatted(booking, shown)));
  }
}
