package io.signalbox.bench.promise;

import java.util.Optional;

/**
 * One breach of a rule.
 *
 * @param name a stable name of the kind of breach, such as {@code paid-twice}
 * @param story what happened, in one or two sentences
 * @param order the order that suffered the breach, if the rule names it
 */
public record Violation(Rule rule, String name, String story, Optional<Order> order) {
  public Violation(Rule rule, String name, String story) {
    this(rule, name, story, Optional.empty());
  }

  /** The four parts of the promise. */
  public enum Rule {
    NOTHING_LOST,
    NOTHING_TWICE,
    NOTHING_WITHOUT_PERMISSION,
    NOTHING_UNEXPLAINED;

    Violation broken(String name, String story) {
      return new Violation(this, name, story);
    }
  }

  Violation of(BookingEvidence booking) {
    return new Violation(rule, name, story, Optional.of(booking.order()));
  }

  @Override
  public String toString() {
    return name + ": " + story;
  }
}
