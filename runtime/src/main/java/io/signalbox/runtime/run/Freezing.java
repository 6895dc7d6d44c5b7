package io.signalbox.runtime.run;

import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.run.Fact;
import io.signalbox.runtime.catalog.Rulebook;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies the kill switch to a run. A frozen run records incoming results but starts no work. A
 * call to a frozen tool or agent, or from a frozen agent, waits.
 */
public final class Freezing {
  private Freezing() {}

  /** Freezes or thaws the run according to the current freezes. */
  static void look(Deciding turn) {
    RunState state = turn.state();
    Optional<Freeze> freeze = state.begun().flatMap(begun -> of(turn.rules, begun));
    if (state.phase() instanceof Phase.Running && freeze.isPresent()) {
      Freeze it = freeze.get();
      turn.record(new Fact.RunFrozen(it.rule(), it.scope(), it.reason(), it.by()));
    } else if (state.phase() instanceof Phase.Frozen frozen && freeze.isEmpty()) {
      turn.record(new Fact.RunThawed(frozen.rule(), frozen.since()));
      turn.readyAll();
    }
  }

  /** Returns the freeze on the run's namespace or on the namespace of an ancestor run. */
  static Optional<Freeze> of(Rulebook rules, Begun begun) {
    if (rules.curbs().freezes().isEmpty()) {
      return Optional.empty();
    }
    return namespaces(begun).stream()
        .flatMap(it -> rules.curbs().freeze(Freeze.NAMESPACE, it).stream())
        .findFirst();
  }

  /** Returns the namespaces of the run and its ancestors. */
  static List<String> namespaces(Begun begun) {
    List<String> all = new ArrayList<>();
    all.add(begun.workflow().namespace());
    begun.parent().flatMap(it -> it.namespaces()).ifPresent(all::addAll);
    return all;
  }

  /**
   * Returns the freeze that holds this call.
   *
   * @param agent the requesting agent, or empty
   */
  static Optional<Freeze> of(Rulebook rules, CallKind kind, String target, String agent) {
    if (rules.curbs().freezes().isEmpty()) {
      return Optional.empty();
    }
    Optional<Freeze> asked =
        switch (kind) {
          case TOOL -> rules.curbs().freeze(Freeze.TOOL, target);
          case AGENT -> rules.curbs().freeze(Freeze.AGENT, target);
          case HTTP, OPENAPI, PROCESS, APPROVAL, WORKFLOW, MODEL, A2A, JOB -> Optional.empty();
        };
    return asked.or(
        () -> agent.isEmpty() ? Optional.empty() : rules.curbs().freeze(Freeze.AGENT, agent));
  }

  /** Returns the agent that requested this tool call; empty for a workflow's own call. */
  static String agent(Activation a) {
    return a.asked().map(it -> it.session().agent()).orElse("");
  }

  /** Returns whether the call's result must currently be withheld from the requesting agent. */
  static boolean silent(Rulebook rules, RunState state, Activation a) {
    return state.phase() instanceof Phase.Frozen
        || of(rules, CallKind.AGENT, agent(a), "").isPresent();
  }

  /** Returns whether some part of the run waits for a freeze to end. */
  public static boolean waits(Rulebook rules, RunState state) {
    return state.phase() instanceof Phase.Frozen
        || (!rules.curbs().freezes().isEmpty()
            && state.live().values().stream().anyMatch(a -> waits(rules, state, a)));
  }

  private static boolean waits(Rulebook rules, RunState state, Activation a) {
    return (a.work() instanceof Work.Held held && held.until().isEmpty())
        || (a.work() instanceof Work.Returned && a.asked().isPresent() && silent(rules, state, a));
  }
}
