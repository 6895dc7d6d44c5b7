package io.signalbox.engine.run.interpreter.decision;

import io.signalbox.engine.policy.condition.CallFacts;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.run.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The reads that the gateway makes by itself below one execution, in order to decide a call. They
 * are journalled and sent like any other call, and no agent is told their results.
 *
 * @param origin tells the lookups of recipients from those of facts
 */
public record ToolLookups(DecisionContext context, long parent, SessionId origin) {
  /** The limit for the recipients of one message, and for the facts of one call. */
  public static final int MAX_LOOKUPS = 20;

  /** Returns the lookups of the facts of a call. */
  public static ToolLookups ofFacts(DecisionContext context, long call) {
    return new ToolLookups(context, call, PlanningCalls.FACT_SESSION);
  }

  /** Journals the request of a lookup, which must then be taken to the gate. */
  public TaskExecution request(CallFacts.Lookup lookup, String rule) {
    String callId = origin.session() + context.nextSeq();
    var call = new TaskExecution.ToolCallOrigin(origin, callId, lookup.tool(), lookup.arguments());
    long id = context.recordRequest(context.state().get(parent), call, rule, Optional.empty());
    return context.state().get(id);
  }

  /** Returns the lookups, oldest first. A call that is not journalled yet has none. */
  public List<TaskExecution> all() {
    return Optional.ofNullable(context.state().live().get(parent)).stream()
        .flatMap(it -> it.children().stream())
        .map(context.state()::get)
        .filter(it -> it.asked().filter(asked -> asked.session().equals(origin)).isPresent())
        .toList();
  }

  /** Returns the lookups that have no outcome yet. */
  public List<TaskExecution> open() {
    return all().stream().filter(it -> !(it.work() instanceof TaskState.Returned)).toList();
  }

  public boolean contains(CallFacts.Lookup lookup) {
    return all().stream().map(ToolLookups::lookupOf).anyMatch(lookup::isSameAs);
  }

  /** Returns the outcomes of the lookups that have ended. */
  public Map<CallFacts.Lookup, Outcome> outcomes() {
    Map<CallFacts.Lookup, Outcome> outcomes = new LinkedHashMap<>();
    for (TaskExecution lookup : all()) {
      if (lookup.work() instanceof TaskState.Returned(Outcome outcome)) {
        outcomes.put(lookupOf(lookup), outcome);
      }
    }
    return outcomes;
  }

  private static CallFacts.Lookup lookupOf(TaskExecution execution) {
    var asked = execution.asked().orElseThrow();
    return new CallFacts.Lookup(asked.tool(), asked.arguments());
  }
}
