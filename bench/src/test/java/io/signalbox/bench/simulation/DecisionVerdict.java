package io.signalbox.bench.simulation;

import io.signalbox.bench.promise.Violation;
import java.util.Optional;

/** Keeps the first violation, because the run and the rules have parted after it. */
final class DecisionVerdict {
  final EventQueue queue;
  Optional<Violation> first = Optional.empty();

  DecisionVerdict(EventQueue queue) {
    this.queue = queue;
  }

  void forbid(String name, Object story) {
    report(Violation.Rule.NOTHING_WITHOUT_PERMISSION, name, story);
  }

  void miss(String name, Object story) {
    report(Violation.Rule.NOTHING_LOST, name, story);
  }

  void report(Violation.Rule rule, String name, Object story) {
    if (first.isEmpty()) {
      queue.note(() -> "This breaks the rule " + name + ".");
      first = Optional.of(new Violation(rule, name, story.toString()));
    }
  }

  void count(String kind) {
    queue.count(kind);
  }
}
