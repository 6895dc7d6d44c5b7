package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.protocol.tool.Risk;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.judge.Verdict;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Detects an agent that repeats calls without making progress. All methods are pure. */
final class Repetitions {
  private Repetitions() {}

  /** A tool call that an agent requested. */
  record Wish(String agent, String tool, JsonNode arguments) {}

  /** An earlier call and its outcome, which is absent while it is in flight. */
  record Made(Wish wish, Optional<Outcome> outcome) {}

  /**
   * Returns whether no new result arrived since the same call was last made. A read or a failed
   * call may be made a second time to see whether the answer changes.
   *
   * @param before all calls within the task, oldest first
   */
  static boolean futile(List<Made> before, Wish wish, boolean acts) {
    Set<List<Object>> known = new HashSet<>();
    boolean futile = false;
    for (Made made : before) {
      if (made.outcome().isPresent()) {
        Outcome outcome = made.outcome().get();
        boolean news = known.add(List.of(made.wish(), gist(made.wish(), outcome)));
        futile =
            made.wish().equals(wish)
                ? !news || (acts && outcome instanceof Outcome.Succeeded)
                : futile && !news;
      }
    }
    return futile;
  }

  /** Ignores the ids and positions in an agent's answer, which differ every time. */
  private static Object gist(Wish wish, Outcome outcome) {
    return outcome instanceof Outcome.Succeeded ok && wish.tool().equals(OwnTools.ASK)
        ? ok.result().path("message")
        : outcome;
  }

  /** Refuses a redundant call of a crew member, or of an agent that enabled {@code stopLoops}. */
  static Optional<Verdict> refusal(
      Deciding turn, Activation agent, Work.Calling call, Stimulus.ToolWanted want) {
    Optional<ToolDefinition> tool = turn.rules.tool(want.tool());
    boolean watched =
        call.arguments().has("conversation")
            || agent.asked().isPresent()
            || tool.filter(OwnTools::carries).isPresent()
            || Briefs.abilities(turn.rules, call).stopLoops();
    if (!watched) {
      return Optional.empty();
    }
    List<Made> before =
        Hops.around(turn.state(), agent).stream()
            .filter(it -> !Hops.told(it))
            .flatMap(
                it ->
                    it.asked().stream()
                        .map(
                            asked ->
                                new Made(
                                    new Wish(
                                        asked.session().agent(), asked.tool(), asked.arguments()),
                                    it.work() instanceof Work.Returned done
                                            && !Sources.ours(done.outcome())
                                        ? Optional.of(done.outcome())
                                        : Optional.empty())))
            .toList();
    return futile(
            before,
            new Wish(call.target(), want.tool(), want.arguments()),
            tool.filter(it -> it.risk() != Risk.READ).isPresent())
        ? Optional.of(
            new Verdict.Refused(
                "nothing-new",
                "the same call was made before, and nothing new was learnt since; use its result or"
                    + " do something else",
                List.of()))
        : Optional.empty();
  }
}
