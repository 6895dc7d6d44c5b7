package io.signalbox.runtime.judge;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.policy.Policy.Effect;
import io.signalbox.protocol.run.Usage;
import io.signalbox.runtime.catalog.Rulebook;
import io.signalbox.runtime.policy.Finding;
import io.signalbox.runtime.policy.Policies;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the tools that policies always deny to a caller, so that they need not be offered. A tool
 * stays available if a condition depends on more than the principal, the agent and the tool. All
 * methods are pure.
 */
public final class Barred {
  private static final Set<String> KNOWN = Set.of("principal", "agent", "tool");

  private Barred() {}

  /** Returns those of the tools that are always denied to this caller. */
  public static List<String> among(
      Rulebook rules, Caller by, Question.Asker asker, List<String> tools) {
    Question.Run run =
        new Question.Run("", new WorkflowRef(Origin.DIRECT, "", ""), by, Map.of(), Usage.NONE);
    return tools.stream()
        .filter(
            it -> is(new Question(rules, asker, run, it, Json.object(), Set.of(), Instant.EPOCH)))
        .toList();
  }

  /** Returns whether the tool is denied regardless of arguments, time and other variables. */
  static boolean is(Question question) {
    Policies policies = question.rules().authority().policies();
    List<Finding> sure =
        policies
            .look(
                question.tool(),
                () -> {
                  Map<String, Object> known = new HashMap<>(Variables.of(question));
                  known.keySet().retainAll(KNOWN);
                  return known;
                })
            .stream()
            .filter(Finding::enforced)
            .toList();
    boolean denied =
        sure.stream()
            .anyMatch(
                it -> it.rule().effect() == Effect.DENY && it.applies() && it.trouble().isEmpty());
    boolean mayBeAllowed =
        sure.stream()
            .anyMatch(
                it ->
                    it.rule().effect() == Effect.ALLOW
                        && (it.applies() || it.trouble().isPresent()));
    return denied || (policies.closed(question.tool(), true) && !mayBeAllowed);
  }
}
