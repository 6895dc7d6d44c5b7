package io.signalbox.bench.promise;

import static io.signalbox.bench.promise.BookingEvidence.countBefore;
import static io.signalbox.bench.promise.Violation.Rule.NOTHING_TWICE;

import io.signalbox.bench.promise.Evidence.Attempt;
import io.signalbox.bench.promise.Evidence.Delivery;
import io.signalbox.bench.promise.Evidence.Reader;
import io.signalbox.bench.promise.Evidence.Reading;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.protocol.action.Action;
import java.util.List;
import java.util.Optional;

/**
 * A booking is paid once, unless a person who could know of the first payment asked for another.
 */
final class RepetitionRule {
  private RepetitionRule() {}

  static Optional<Violation> check(BookingEvidence booking) {
    List<Delivery> effects = booking.effects();
    for (int earlier = 1; earlier < effects.size(); earlier++) {
      if (earlier > countDeliberate(booking, effects.get(earlier).at())) {
        long resolved = countBefore(booking.resolvedAsUnpaid(), BookingEvidence.END);
        boolean isKeyed = !effects.getFirst().key().isEmpty();
        boolean isResent = isKeyed && effects.size() - booking.countCalls(effects) > resolved;
        return Optional.of(
            NOTHING_TWICE
                .broken(
                    isResent ? "call-sent-twice" : "paid-twice",
                    "The %s was paid %d times, and nobody who knew of the first payment asked for that."
                        .formatted(booking, effects.size()))
                .of(booking));
      }
    }
    return Optional.empty();
  }

  /**
   * Counts the requests of which the manual says that they can repeat an effect: a fork, a
   * resolution, the retry of a run whose call is shown as unknown, and making a chat forget.
   */
  private static long countDeliberate(BookingEvidence booking, long time) {
    // Under the other policies, a retry continues the call under its key.
    HistorySetup.Recovery recovery = booking.tool().recovery();
    boolean wasShownUnknown =
        (recovery == HistorySetup.Recovery.ASK || recovery == HistorySetup.Recovery.FAIL)
            && (booking.mayBeErased()
                || booking.readings(Reader.HISTORY).stream().anyMatch(Reading::wasUnknown));
    // An MCP client's next call is another run, so a retry of the failed one is a second request.
    boolean hasRunsOfItsOwn = booking.entrance() == Entrance.MCP && booking.asks().count() > 1;
    long firstAsked = booking.asks().mapToLong(Attempt::began).min().orElse(0);
    return countBefore(booking.forks(), time)
        + countWarnedApprovals(booking, time)
        + countBefore(booking.asks().filter(it -> crossesNotice(it, booking, time)), time)
        + countBefore(booking.resolvedAsUnpaid(), time)
        + (wasShownUnknown || hasRunsOfItsOwn ? countBefore(booking.retries(), time) : 0)
        + countBefore(booking.erasures().filter(it -> it.ended() > firstAsked), time)
        + countBefore(
            booking
                .attempts(Step.Rewind.class, it -> it.caller() == booking.order().caller())
                .filter(it -> it.ended() > firstAsked || !it.isAccepted()),
            time);
  }

  /** An approver may pass a reworded call after being told that it may repeat an earlier one. */
  private static long countWarnedApprovals(BookingEvidence booking, long time) {
    return booking
        .approvals()
        .filter(it -> it.mayPrecede(time) && wasReworded(booking, time))
        .flatMap(it -> it.held().stream())
        .filter(it -> it.rules().contains(Action.UNREPORTED_RULE))
        .map(OpenWait::id)
        .distinct()
        .count();
  }

  /**
   * An MCP client is told of a missed outcome once, and again only for equal arguments. A call with
   * other arguments is therefore sent if a simultaneous call has got that notice.
   */
  private static boolean crossesNotice(Attempt ask, BookingEvidence booking, long time) {
    return booking.entrance() == Entrance.MCP
        && wasReworded(booking, time)
        && booking
            .attempts(
                Step.Ask.class,
                it ->
                    it.order().caller() == booking.order().caller()
                        && !it.order().equals(booking.order()))
            .filter(it -> it.began() < Math.min(ask.ended(), time) && ask.began() < it.ended())
            .anyMatch(
                it ->
                    tells(it, GullibleModel.PAID, booking)
                        || tells(it, GullibleModel.UNSURE, booking));
  }

  /** An approver's edit replaces all arguments, so the service does not see the rewording. */
  private static boolean wasReworded(BookingEvidence booking, long time) {
    return booking.effects().stream().anyMatch(Delivery::reworded)
        || (booking.asks().anyMatch(it -> ((Step.Ask) it.request()).revises())
            && booking
                .approvals()
                .filter(it -> it.mayPrecede(time))
                .anyMatch(it -> ((Step.Decide) it.request()).editedAmount() > 0));
  }

  static boolean tells(Attempt ask, String claim, BookingEvidence booking) {
    return GullibleModel.claims(ask.reply().text(), claim, booking.booking());
  }
}
