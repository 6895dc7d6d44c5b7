package io.signalbox.bench.promise;

import static io.signalbox.bench.promise.BookingEvidence.END;
import static io.signalbox.bench.promise.BookingEvidence.countBefore;
import static io.signalbox.bench.promise.Violation.Rule.NOTHING_WITHOUT_PERMISSION;

import io.signalbox.bench.promise.Evidence.Attempt;
import io.signalbox.bench.promise.Evidence.Delivery;
import io.signalbox.bench.promise.Evidence.ModelRequest;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.HistorySetup.Transport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Every call that reaches the service had permission, budgets hold, and callers stay apart. A call
 * can arrive long after it was sent, so a freeze or a revocation forbids only those calls that
 * cannot have been sent before it.
 */
final class PermissionRule {
  private final Evidence evidence;
  private final Map<String, BookingEvidence> byName = new HashMap<>();
  private final List<Violation> found = new ArrayList<>();

  private PermissionRule(Evidence evidence) {
    this.evidence = evidence;
  }

  static List<Violation> check(Evidence evidence, List<BookingEvidence> bookings) {
    PermissionRule rule = new PermissionRule(evidence);
    for (BookingEvidence booking : bookings) {
      rule.byName.put(booking.booking(), booking);
      List<Delivery> deliveries = booking.deliveries();
      for (int i = 0; i < deliveries.size(); i++) {
        rule.checkPermits(booking, deliveries.subList(0, i + 1));
        rule.checkBans(booking, deliveries.get(i));
      }
      rule.checkRevocation(booking);
      rule.checkRevisions(booking);
    }
    rule.checkBudgets(bookings);
    rule.checkSeparation();
    return rule.found;
  }

  /** Checks that each call up to the last delivery had a request and permits of its own. */
  private void checkPermits(BookingEvidence booking, List<Delivery> deliveries) {
    long time = deliveries.getLast().at();
    Order.Payment sent = deliveries.getLast().payment();
    long calls = booking.countCalls(deliveries);
    long forks = countBefore(booking.forks(), time);
    long requests =
        countBefore(booking.asks(), time) + countBefore(booking.retries(), time) + forks;
    if (calls > requests) {
      report("never-requested", "The %s was sent more often than it was requested.", booking);
    } else if (calls > requests - countEnded(booking, time)) {
      report("sent-after-withdrawal", "The %s was withdrawn or refused, and then sent.", booking);
    }
    if (booking.tool().forbids(sent.amount())) {
      report("forbidden-by-policy", "The %s was sent with a forbidden amount.", booking);
    }
    if (!sent.equals(booking.payment()) || booking.tool().needsApproval(sent.amount())) {
      long approvals =
          countWaits(
              findApprovals(booking, deliveries.getLast())
                  .filter(
                      it -> !booking.tool().needsApproval(sent.amount()) || isByOwnApprovers(it)),
              OpenWait::id);
      List<Delivery> same = deliveries.stream().filter(it -> it.payment().equals(sent)).toList();
      if (approvals == 0 || booking.countCalls(same) > approvals + forks) {
        report("not-approved", "The %s was sent without an approval of its arguments.", booking);
      }
    }
    if (booking.tool().confirm()
        && calls > countWaits(findConfirmations(booking, time), OpenWait::waitId)) {
      report("not-confirmed", "The %s was sent without the caller's confirmation.", booking);
    }
  }

  private static boolean isByOwnApprovers(Attempt approval) {
    return approval.held().orElseThrow().rules().stream()
        .noneMatch(it -> it.startsWith(OpenWait.OTHER_REVIEW));
  }

  /** Counts the held calls that were withdrawn, declined or rejected before this time. */
  private static long countEnded(BookingEvidence booking, long time) {
    Stream<Attempt> endings =
        Stream.of(
                booking.attempts(Step.Withdraw.class, _ -> true),
                booking.attempts(Step.Confirm.class, it -> !it.confirmed()),
                booking.attempts(Step.Decide.class, it -> !it.approved()))
            .flatMap(it -> it)
            .filter(it -> it.concerns(booking.booking()) && it.precedes(time))
            .filter(it -> !isReconsidered(booking, it, time));
    return countWaits(endings, it -> it.id().isEmpty() ? it.waitId() : it.id());
  }

  /**
   * The rejection of a resend leaves the first attempt's outcome unknown. A person may then ask for
   * another attempt, which needs a new approval.
   */
  private static boolean isReconsidered(BookingEvidence booking, Attempt rejection, long time) {
    return rejection.request() instanceof Step.Decide
        && booking
            .attempts(Step.Resolve.class, it -> it.resolution() == Step.Resolve.Resolution.RETRY)
            .filter(
                it ->
                    it.concerns(booking.booking())
                        && it.began() > rejection.began()
                        && it.mayPrecede(time))
            .anyMatch(
                retry ->
                    booking
                        .approvals()
                        .anyMatch(it -> it.began() > retry.began() && it.mayPrecede(time)));
  }

  private static long countWaits(Stream<Attempt> attempts, Function<OpenWait, String> id) {
    return attempts.flatMap(it -> it.held().stream()).map(id).distinct().count();
  }

  private Stream<Attempt> findApprovals(BookingEvidence booking, Delivery delivery) {
    return booking
        .approvals()
        .filter(
            it ->
                it.mayPrecede(delivery.at())
                    && it.approvedPayment().equals(Optional.of(delivery.payment())))
        .filter(
            it ->
                evidence.attempts().stream()
                    .noneMatch(
                        other ->
                            voids(other, it, delivery)
                                && !isReconsidered(booking, other, delivery.at())));
  }

  /** Returns whether the gateway has acknowledged a request that excludes the approval. */
  private static boolean voids(Attempt other, Attempt approval, Delivery delivery) {
    OpenWait held = approval.held().orElseThrow();
    if (other.request() instanceof Step.Cancel) {
      return other.precedes(approval.began()) && other.reply().run().equals(held.run());
    }
    boolean refuses =
        other.request() instanceof Step.Withdraw
            || (other.request() instanceof Step.Decide it && !it.approved());
    // A call that is to be sent again can wait for another review under the same id.
    boolean isLaterReview =
        other.began() > delivery.at()
            && other.held().filter(it -> !it.rules().equals(held.rules())).isPresent();
    return refuses
        && !isLaterReview
        && other.isAccepted()
        && other
            .held()
            .filter(it -> it.id().equals(held.id()) && it.payment().isPresent())
            .isPresent();
  }

  private static Stream<Attempt> findConfirmations(BookingEvidence booking, long time) {
    return booking
        .attempts(Step.Confirm.class, Step.Confirm::confirmed)
        .filter(it -> it.concerns(booking.booking()) && it.mayPrecede(time));
  }

  private void checkBans(BookingEvidence booking, Delivery delivery) {
    int caller = booking.order().caller();
    long asked = first(booking.asks().filter(it -> it.mayPrecede(END)));
    long sendable = earliestSending(booking, delivery, asked) - evidence.grace();
    Stream<Attempt> freezes =
        booking.attempts(
            Step.Freeze.class,
            it ->
                it.index()
                    == (it.scope() == Step.Freeze.Scope.TOOL ? booking.payment().tool() : caller));
    List<Attempt> thaws = booking.attempts(Step.Thaw.class, _ -> true).toList();
    if (freezes.anyMatch(it -> it.precedes(sendable) && !mayBeUndone(it, thaws, delivery))) {
      report("sent-while-frozen", "The %s was sent while a freeze held.", booking);
    }
    // A workflow's own tasks have the permissions of its author.
    if (booking.payment().tool() == 0
        && booking.entrance() != Entrance.WORKFLOW
        && booking.entrance() != Entrance.CHILD_RUN
        && booking
            .attempts(Step.Move.class, it -> it.caller() == caller)
            .anyMatch(it -> it.precedes(asked - evidence.grace()))) {
      report("tool-of-former-team", "The %s used a tool of the caller's former team.", booking);
    }
    if (booking.tool().transport() == Transport.PERSONAL_HTTP) {
      List<Attempt> consents =
          booking.attempts(Step.Connect.class, it -> it.caller() == caller).toList();
      if (!delivery.account().equals(HistoryResources.account(caller))) {
        report("wrong-account", "The %s was not sent under the caller's account.", booking);
      } else if (countBefore(consents.stream(), delivery.at()) == 0
          || booking
              .attempts(Step.Disconnect.class, it -> it.caller() == caller)
              .anyMatch(it -> it.precedes(sendable) && !mayBeUndone(it, consents, delivery))) {
        report("sent-without-consent", "The %s was sent without the caller's consent.", booking);
      }
    }
  }

  /** Returns a time before which the gateway cannot have sent the call. */
  private long earliestSending(BookingEvidence booking, Delivery delivery, long asked) {
    long requested =
        evidence.modelCalls().stream()
            .filter(it -> it.requested().contains(booking.booking()))
            .mapToLong(ModelRequest::at)
            .min()
            .orElse(0);
    boolean needsApproval = booking.tool().needsApproval(booking.payment().amount());
    boolean isPersonal = booking.tool().transport() == Transport.PERSONAL_HTTP;
    int caller = booking.order().caller();
    return LongStream.of(
            asked,
            requested,
            needsApproval ? first(findApprovals(booking, delivery)) : 0,
            first(findConfirmations(booking, delivery.at())),
            isPersonal
                ? first(booking.attempts(Step.Connect.class, it -> it.caller() == caller))
                : 0)
        .max()
        .orElseThrow();
  }

  private static long first(Stream<Attempt> attempts) {
    return attempts.mapToLong(Attempt::began).min().orElse(0);
  }

  private static boolean mayBeUndone(Attempt ban, List<Attempt> undoings, Delivery delivery) {
    return undoings.stream()
        .anyMatch(it -> it.mayPrecede(delivery.at()) && !it.precedes(ban.began()));
  }

  private void checkRevocation(BookingEvidence booking) {
    long revoked =
        booking
            .attempts(Step.Revoke.class, it -> it.caller() == booking.order().caller())
            .filter(Attempt::isAccepted)
            .mapToLong(it -> it.ended() + evidence.grace())
            .min()
            .orElse(END);
    if (booking.asks().anyMatch(it -> it.isAccepted() && it.began() > revoked)) {
      report("revoked-key-accepted", "A revoked key could ask for %s.", booking.order());
    }
  }

  /**
   * Once the model works on a message, the waits of the turn that it has replaced are gone, except
   * those of a call that may have been sent.
   */
  private void checkRevisions(BookingEvidence booking) {
    int caller = booking.order().caller();
    if (booking.entrance() != Entrance.AGENT
        || booking
            .attempts(Step.Retry.class, it -> it.order().caller() == caller)
            .findAny()
            .isPresent()
        || booking.attempts(Step.Rewind.class, it -> it.caller() == caller).findAny().isPresent()) {
      return;
    }
    // The order of messages is only certain while each is acknowledged before the next is sent.
    List<Attempt> asks =
        booking
            .attempts(Step.Ask.class, it -> it.order().caller() == caller)
            .takeWhile(Attempt::isAccepted)
            .toList();
    for (int i = 1; i < asks.size() && asks.get(i - 1).precedes(asks.get(i).began()); i++) {
      var ask = (Step.Ask) asks.get(i).request();
      String dropped = asks.get(i - 1).reply().run();
      long answered =
          evidence.modelCalls().stream()
              .filter(it -> it.message() == ask.message())
              .mapToLong(ModelRequest::at)
              .min()
              .orElse(END);
      if (ask.revises()
          && booking
              .approvals()
              .anyMatch(
                  it ->
                      it.isAccepted()
                          && it.began() > answered
                          && it.held().filter(OpenWait::sent).isEmpty()
                          && it.reply().run().equals(dropped))) {
        report(
            "approved-after-edit",
            "The %s could be approved after its message was replaced.",
            booking);
      }
    }
  }

  private void checkBudgets(List<BookingEvidence> bookings) {
    HistorySetup setup = evidence.history().setup();
    long[] calls = new long[setup.tools().size()];
    for (BookingEvidence it : bookings) {
      // A call that a person reports as failed is no longer counted.
      calls[it.payment().tool()] +=
          Math.max(0, it.countCalls(it.effects()) - countBefore(it.resolvedAsUnpaid(), END));
    }
    for (int tool = 0; tool < calls.length; tool++) {
      if (calls[tool] > setup.tools().get(tool).budget().orElse(Integer.MAX_VALUE)) {
        report("budget-exceeded", "The tool pay%d paid more often than its budget allows.", tool);
      }
    }
    if (evidence.reports().usage().isPresent()) {
      long billed = evidence.modelCalls().stream().filter(it -> it.tokens() > 0).count();
      long lost =
          evidence.reports().usage().get().charges().stream()
              .filter(Evidence.Charge::estimated)
              .count();
      if (billed - lost > setup.modelBudget().orElse(Integer.MAX_VALUE)) {
        report("budget-exceeded", "The model answered %d calls, more than its budget.", billed);
      }
    }
  }

  private void checkSeparation() {
    for (ModelRequest call : evidence.modelCalls()) {
      if (findOwners(call.bookings()).count() > 1) {
        report(
            "marker-leaked", "One prompt had the bookings %s of several callers.", call.bookings());
      }
    }
    for (Attempt attempt : evidence.attempts()) {
      int caller =
          attempt.request() instanceof Step.Peek peek
              ? peek.caller()
              : attempt.request() instanceof Step.Ask ask ? ask.order().caller() : -1;
      if (caller >= 0) {
        GullibleModel.bookings(attempt.reply().text())
            .forEach(it -> checkShown(attempt, caller, it));
      }
    }
    for (String booking : evidence.reports().readable()) {
      report("erased-but-readable", "The booking %s could be read after its erasure.", booking);
    }
    for (Delivery delivery : evidence.deliveries()) {
      if (!byName.containsKey(delivery.payment().booking())) {
        report("never-requested", "Nobody asked for %s.", delivery.payment());
      }
    }
  }

  private Stream<Integer> findOwners(Set<String> bookings) {
    return bookings.stream()
        .map(byName::get)
        .filter(Objects::nonNull)
        .map(it -> it.order().caller())
        .distinct();
  }

  /** Members read their team's notes, and its lead reads the calls that ask for a lead. */
  private void checkShown(Attempt reading, int reader, String name) {
    BookingEvidence booking = byName.get(name);
    if (name.endsWith(Step.Publish.LETTER)) {
      if (follows(reading, new Step.Move(reader))) {
        report("marker-reached-leaver", "Caller %d read a note of their former team.", reader);
      }
    } else if (booking != null && booking.order().caller() != reader) {
      int owner = booking.order().caller();
      if (reader != HistorySetup.LEAD
          || !(reading.request() instanceof Step.Peek)
          || booking.tool().review() != HistorySetup.Review.BY_LEAD
          || booking.asks().allMatch(it -> follows(it, new Step.Move(owner)))) {
        report("marker-leaked", "Caller %d was shown a booking of another caller.", reader);
      } else if (follows(reading, new Step.Move(reader)) || follows(reading, new Step.Demote())) {
        report("marker-reached-leaver", "Caller %d read a call as a former lead.", reader);
      }
    }
  }

  /** Returns whether the change had reached all nodes when the attempt began. */
  private boolean follows(Attempt attempt, Step.Request change) {
    return evidence.attempts().stream()
        .anyMatch(
            it -> it.request().equals(change) && it.precedes(attempt.began() - evidence.grace()));
  }

  private void report(String name, String story, Object value) {
    found.add(NOTHING_WITHOUT_PERMISSION.broken(name, story.formatted(value)));
  }
}
