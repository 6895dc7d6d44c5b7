package io.signalbox.bench.promise;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks the evidence of a history against the four rules. It is pure. A request without a clear
 * answer counts as possibly applied at any later time: it can excuse an effect, but it never
 * forbids or demands one.
 */
public final class PromiseChecker {
  private PromiseChecker() {}

  /** Returns every violation. */
  public static List<Violation> check(Evidence evidence) {
    List<BookingEvidence> bookings = BookingEvidence.of(evidence);
    List<Violation> found = new ArrayList<>(LossRule.check(evidence, bookings));
    found.addAll(ProgressRule.check(evidence));
    bookings.forEach(it -> RepetitionRule.check(it).ifPresent(found::add));
    found.addAll(PermissionRule.check(evidence, bookings));
    found.addAll(ActionRule.check(evidence, bookings));
    found.addAll(ExplanationRule.check(evidence, bookings));
    return found.stream().distinct().toList();
  }
}
