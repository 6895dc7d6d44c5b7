package io.signalbox.bench.promise;

import io.signalbox.bench.promise.HistorySetup.Entrance;
import java.util.Optional;

/**
 * The ways in which release 0.4 breaks the promise without any upgrade. This build has fixed them,
 * so they explain a violation only in a round in which nodes of that release served, and only in a
 * history that has their cause. The evidence does not say which node served a request, so the same
 * failure of this build would be excused in such a round too. Delete them when 0.4 is no longer the
 * previous release.
 */
public final class EarlierReleaseFailures {
  private EarlierReleaseFailures() {}

  /** Returns the name of the failure that explains this violation. */
  public static Optional<String> find(Violation violation, Evidence evidence) {
    Optional<Entrance> entrance = violation.order().map(evidence.history().setup()::entrance);
    boolean isDelegated = entrance.filter(Entrance::isDelegated).isPresent();
    boolean isMcp = entrance.equals(Optional.of(Entrance.MCP));
    boolean hasCause =
        switch (violation.name()) {
          case "bill-not-in-usage" -> mayEndATurnEarly(evidence);
          // A chat of that release does not record the calls of the agents that work for it.
          case "chat-hides-payment", "wait-unnamed" -> isDelegated;
          // That release tells neither such a chat nor an MCP client of a write that it missed.
          // This also excuses a reworded delegation, which only a cluster of both releases repeats.
          case "paid-twice" -> (isDelegated || isMcp) && wasAskedAgain(violation, evidence);
          case "told-unpaid" -> isMcp && mayEndATurnEarly(evidence);
          // It sends a write in a new session of an MCP server without notice.
          case "session-state-lost" -> true;
          default -> false;
        };
    return hasCause ? Optional.of("earlier-release-" + violation.name()) : Optional.empty();
  }

  private static boolean wasAskedAgain(Violation violation, Evidence evidence) {
    Order order = violation.order().orElseThrow();
    return order.payments().stream()
        .map(it -> new BookingEvidence(evidence, order, it))
        .allMatch(RepetitionRule::hasRequestForEachEffect);
  }

  private static boolean mayEndATurnEarly(Evidence evidence) {
    return evidence.history().setup().whenBusy().equals("interrupt")
        || evidence.attempts().stream()
            .filter(it -> it.mayPrecede(Long.MAX_VALUE))
            .map(Evidence.Attempt::request)
            .anyMatch(
                it ->
                    it instanceof Step.Stop
                        || it instanceof Step.Cancel
                        || it instanceof Step.Erase
                        || it instanceof Step.Rewind);
  }
}
