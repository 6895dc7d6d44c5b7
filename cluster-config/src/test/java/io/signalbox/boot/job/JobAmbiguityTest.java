package io.signalbox.boot.job;

import static io.signalbox.boot.job.AgentScenario.Identity.CONNECTION;
import static io.signalbox.boot.job.AgentScenario.Identity.NONE;
import static io.signalbox.boot.job.AgentScenario.Identity.PROCESS_HEADER;
import static io.signalbox.boot.job.AgentScenario.Identity.PROXY;
import static io.signalbox.boot.job.AgentScenario.Identity.SESSION;
import static io.signalbox.boot.job.AgentScenario.Identity.SESSION_BEHIND_PROXY;
import static io.signalbox.boot.job.AgentScenario.Identity.SESSION_PER_CALL;
import static io.signalbox.boot.job.ScriptedHistory.HOLD_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.job.AgentScenario.Identity;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Proves each {@link JobAmbiguity} with two histories that send the same requests at the same times
 * and want different things from the last of them. No matcher can be right in both. Where ours is
 * wrong, it must give a notice or ask a person.
 */
class JobAmbiguityTest {
  private static final String PROMPT = "Serve the next customer";
  private static final String OTHER_WORDS = "Serve the customer who wrote last";
  private static final int SLOW_MILLIS = 6_000;
  private static final List<Boolean> WITH_IDS = List.of(true);
  private static final List<Boolean> WITHOUT_IDS = List.of(false);
  private static final List<Boolean> EITHER = List.of(true, false);

  /** What the job does in the history that it misjudges. */
  private enum Warning {
    NOTICE,
    QUESTION
  }

  /**
   * Two histories, which are played for each of the identities and each use of call ids.
   *
   * @param start the steps with which both begin
   * @param assumed the steps that the job takes the requests for
   * @param misjudged the other steps that send these requests
   */
  private record Proof(
      List<Identity> identities,
      List<Boolean> callIds,
      UnaryOperator<ScriptedHistory> start,
      UnaryOperator<ScriptedHistory> assumed,
      UnaryOperator<ScriptedHistory> misjudged,
      Warning warning) {}

  @ParameterizedTest
  @EnumSource
  void twoHistoriesSendTheSameRequestsAndWantDifferentOutcomes(JobAmbiguity ambiguity) {
    for (Proof proof : proofs(ambiguity)) {
      for (Identity identity : proof.identities()) {
        proof.callIds().forEach(it -> check(proof, identity, it));
      }
    }
  }

  private static void check(Proof proof, Identity identity, boolean callIds) {
    String client = identity + (callIds ? " with call ids" : " without call ids");
    ScriptedHistory assumed =
        proof.start().andThen(proof.assumed()).apply(new ScriptedHistory(identity, callIds));
    ScriptedHistory misjudged =
        proof.start().andThen(proof.misjudged()).apply(new ScriptedHistory(identity, callIds));
    misjudged.job.runToEnd();

    assertThat(misjudged.decision().seen()).as(client).isEqualTo(assumed.decision().seen());
    assertThat(misjudged.decision().wanted()).as(client).isNotEqualTo(assumed.decision().wanted());
    if (proof.warning() == Warning.NOTICE) {
      assertThat(assumed.decision().matched()).as(client).isEqualTo(assumed.decision().wanted());
      assertThat(misjudged.answersSinceDecision)
          .as(client)
          .anyMatch(it -> it.replayed().isPresent() || it.mayRepeat());
    } else {
      assertThat(misjudged.hasRestarted).as(client).isFalse();
      assertThat(misjudged.job.askedAbout).as(client).isNotEmpty();
    }
  }

  private static List<Proof> proofs(JobAmbiguity ambiguity) {
    return switch (ambiguity) {
      case SAME_PROMPT_WITHOUT_IDENTITY ->
          List.of(
              new Proof(
                  List.of(NONE, SESSION_PER_CALL),
                  EITHER,
                  it -> it.serve("Ada", PROMPT),
                  it -> it.restart().serve("Ada", PROMPT),
                  it -> it.openNewClient().serve("Bob", PROMPT),
                  Warning.NOTICE));
      // Ada's client sends its model request again, as it does if the response is lost.
      case SAME_PROMPT_IN_PARALLEL ->
          List.of(
              new Proof(
                  List.of(SESSION, SESSION_BEHIND_PROXY, CONNECTION, PROXY, NONE, SESSION_PER_CALL),
                  EITHER,
                  it -> it.toolsTake(SLOW_MILLIS).ask("Ada", PROMPT),
                  it -> it.ask("Ada", PROMPT).pay("Ada", 10).pause(HOLD_MILLIS).pay("Ada", 10),
                  it ->
                      it.ask("Bob", PROMPT)
                          .pay("Ada", 10)
                          .pause(HOLD_MILLIS)
                          .pay("Bob", 10)
                          .decides()
                          .pay("Ada", 10),
                  Warning.NOTICE));
      case RESTART_ON_SAME_CONNECTION ->
          List.of(
              restartOrNextTask(List.of(PROXY), PROMPT, PROMPT),
              restartOrNextTask(List.of(PROXY), PROMPT + " at 10:00:00", PROMPT + " at 10:00:07"),
              new Proof(
                  List.of(PROXY),
                  EITHER,
                  it -> it.pay("Ada", 10).pause(500).pay("Bob", 10).pause(500),
                  it -> it.openNewClient().pay("Cy", 10),
                  it -> it.restart().pay("Ada", 10),
                  Warning.NOTICE));
      case REWORDED_RESTART ->
          List.of(
              restartOrNextTask(
                  List.of(SESSION, SESSION_BEHIND_PROXY, CONNECTION, PROXY, NONE, SESSION_PER_CALL),
                  PROMPT,
                  OTHER_WORDS));
      case ORDER_AFTER_RESTART ->
          List.of(
              new Proof(
                  List.of(Identity.values()),
                  WITHOUT_IDS,
                  it ->
                      it.ask("Ada", PROMPT)
                          .ask("Bob", OTHER_WORDS)
                          .pay("Bob", 10)
                          .pause(500)
                          .pay("Ada", 10)
                          .pause(500)
                          .restart()
                          .ask("Ada", PROMPT)
                          .ask("Bob", OTHER_WORDS),
                  it -> it.pay("Bob", 10),
                  it -> it.pay("Ada", 10),
                  Warning.NOTICE),
              orderWithoutModel(
                  List.of(PROCESS_HEADER, SESSION, SESSION_BEHIND_PROXY, CONNECTION), WITHOUT_IDS),
              orderWithoutModel(List.of(PROCESS_HEADER), WITH_IDS));
      // The person is asked before either client polls again.
      case POLL_OR_SLOW_CONVERSATION ->
          List.of(
              new Proof(
                  List.of(PROXY),
                  WITHOUT_IDS,
                  it ->
                      it.toolsTake(SLOW_MILLIS)
                          .ask("Ada", PROMPT)
                          .pay("Ada", 10)
                          .pause(HOLD_MILLIS),
                  it -> it.restart().ask("Ada", OTHER_WORDS).pay("Ada", 10),
                  it -> it.openNewClient().ask("Bob", OTHER_WORDS).pay("Bob", 10),
                  Warning.QUESTION),
              new Proof(
                  List.of(CONNECTION, NONE, SESSION_PER_CALL),
                  WITHOUT_IDS,
                  it -> it.toolsTake(SLOW_MILLIS).ask("Ada", PROMPT),
                  it ->
                      it.restart()
                          .ask("Ada", OTHER_WORDS)
                          .pay("Ada", 10)
                          .pause(HOLD_MILLIS)
                          .pay("Ada", 10),
                  it ->
                      it.openNewClient()
                          .ask("Bob", OTHER_WORDS)
                          .pay("Bob", 10)
                          .pause(HOLD_MILLIS)
                          .pay("Ada", 10),
                  Warning.QUESTION));
      case DIRECT_CALL_WITHOUT_IDENTITY ->
          List.of(
              restartOrSecondCall(List.of(NONE, SESSION_PER_CALL), WITHOUT_IDS, 10, Warning.NOTICE),
              restartOrSecondCall(List.of(NONE, SESSION_PER_CALL), WITH_IDS, 10, Warning.QUESTION),
              new Proof(
                  List.of(NONE, SESSION_PER_CALL),
                  WITHOUT_IDS,
                  it -> it.read("before").pause(500).pay("Ada", 10).pause(500),
                  it -> it.restart().read("before"),
                  it -> it.openNewClient().read("after"),
                  Warning.NOTICE));
      case DIRECT_CALL_IN_NEW_SESSION ->
          List.of(restartOrSecondCall(List.of(SESSION_PER_CALL), EITHER, 20, Warning.QUESTION));
      case DIRECT_CALL_OR_POLL ->
          List.of(
              new Proof(
                  List.of(Identity.values()),
                  EITHER,
                  it -> it.toolsTake(SLOW_MILLIS).pay("Ada", 10).pause(HOLD_MILLIS),
                  it -> it.pay("Ada", 10),
                  it -> it.pay("Bob", 10).decides().pay("Ada", 10),
                  Warning.NOTICE));
      case DIRECT_CALL_OR_REWORDING ->
          List.of(
              new Proof(
                  List.of(Identity.values()),
                  WITH_IDS,
                  it -> it.toolsTake(SLOW_MILLIS).pay("Ada", 10).pause(HOLD_MILLIS),
                  it -> it.pay("Ada", 20),
                  it -> it.pay("Bob", 20),
                  Warning.QUESTION));
      case DIRECT_RESTART_OR_RECONNECT ->
          List.of(
              new Proof(
                  List.of(SESSION, SESSION_BEHIND_PROXY, CONNECTION),
                  WITHOUT_IDS,
                  it ->
                      it.pay("Ada", 10)
                          .pause(500)
                          .toolsTake(SLOW_MILLIS)
                          .pay("Bob", 10)
                          .pause(HOLD_MILLIS),
                  it -> it.openNewClient().pay("Bob", 10),
                  it -> it.restart().pay("Ada", 10),
                  Warning.NOTICE));
    };
  }

  /** The pause is long enough for a client to close its idle connection. */
  private static Proof restartOrNextTask(List<Identity> identities, String first, String second) {
    return new Proof(
        identities,
        EITHER,
        it -> it.serve("Ada", first).pause(6_000),
        it -> it.openNewClient().serve("Bob", second),
        it -> it.restart().serve("Ada", second),
        Warning.NOTICE);
  }

  private static Proof orderWithoutModel(List<Identity> identities, List<Boolean> callIds) {
    return new Proof(
        identities,
        callIds,
        it -> it.pay("Ada", 10).pause(500).pay("Bob", 10).pause(500).restart(),
        it -> it.pay("Ada", 10),
        it -> it.pay("Bob", 10),
        Warning.NOTICE);
  }

  /** The first payment is one of 10, and the deciding request has the given amount. */
  private static Proof restartOrSecondCall(
      List<Identity> identities, List<Boolean> callIds, int amount, Warning warning) {
    return new Proof(
        identities,
        callIds,
        it -> it.pay("Ada", 10).pause(500),
        it -> it.restart().pay("Ada", amount),
        it -> it.openNewClient().pay("Bob", amount),
        warning);
  }
}
