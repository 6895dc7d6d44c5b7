package io.signalbox.bench.promise;

import io.signalbox.bench.promise.HistorySetup.Entrance;
import java.util.Optional;

/**
 * The ways in which release 0.5 breaks the promise without any upgrade. This build has fixed them,
 * so they explain a violation only in a round in which nodes of that release served, and only in a
 * history that has their cause. The evidence does not say which node served a request, so the same
 * failure of this build would be excused in such a round too. Delete them when 0.5 is no longer the
 * previous release.
 */
public final class EarlierReleaseFailures {
  private EarlierReleaseFailures() {}

  /** Returns the name of the failure that explains this violation. */
  public static Optional<String> find(Violation violation, Evidence evidence) {
    Optional<Entrance> entrance = violation.order().map(evidence.history().setup()::entrance);

    boolean isMcp = entrance.equals(Optional.of(Entrance.MCP));
    boolean hasCause =
        switch (violation.name()) {
          // Its audit log shows no success, and its chats show none that came after the turn.
          case "audit-doubts-answer" -> true;
          case "chat-doubts-answer" -> entrance.equals(Optional.of(Entrance.AGENT));
          // It takes an outcome as told although the MCP client has not received it.
          case "paid-twice" -> isMcp && wasAskedAgain(violation, evidence);
          // Its notices also refuse calls with another identity, and an erasure forgets identities.
          case "permitted-but-not-made" ->
              entrance.filter(it -> !it.isWorkflow()).isPresent()
                  && evidence.history().setup().tools().stream()
                      .anyMatch(HistorySetup.Tool::hasIdentity);
          case "identity-paid-twice" ->
              evidence.attempts().stream().anyMatch(it -> it.request() instanceof Step.Erase);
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
}
