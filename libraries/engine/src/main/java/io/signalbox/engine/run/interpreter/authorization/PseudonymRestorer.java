package io.signalbox.engine.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.run.interpreter.agent.GuardrailSelector;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.job.JobToolDetails;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.text.pii.PseudonymText;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Puts the values that a guardrail's {@code reveal} grants to a call's target in place of their
 * pseudonyms. This precedes every decision on the call, so rules, facts, identities and approvers
 * see the arguments that are sent.
 *
 * @param agent the requesting agent; empty for the call of a workflow or a job
 */
public record PseudonymRestorer(DecisionContext context, String agent, String target) {

  /** Returns the restorer for a journalled call. A fact's lookup has the guardrails of its call. */
  public static PseudonymRestorer of(
      DecisionContext context, TaskExecution execution, String target) {
    long call = PlanningCalls.isFactLookup(execution) ? execution.parent() : execution.id();
    return new PseudonymRestorer(context, GuardrailSelector.agent(context.state(), call), target);
  }

  /** Returns the restorer if the call goes to a tool or a service. */
  public static Optional<PseudonymRestorer> of(
      DecisionContext context, TaskExecution execution, CallKind kind, String target) {
    boolean isChildRun =
        JobEventApplier.delivery(execution)
            .flatMap(it -> JobToolDetails.read(it.about()).child())
            .isPresent();
    return switch (kind) {
      case TOOL, HTTP, OPENAPI, A2A, PROCESS ->
          isChildRun ? Optional.empty() : Optional.of(of(context, execution, target));
      case AGENT, WORKFLOW, MODEL, APPROVAL, JOB -> Optional.empty();
    };
  }

  /** Returns the arguments with every value that the run has stored and the target may get. */
  public JsonNode restore(JsonNode arguments) {
    Map<String, String> values = context.findValues(findRevealed(arguments));
    return values.isEmpty() ? arguments : PseudonymText.restore(arguments, values);
  }

  /** Refuses restored arguments that still have a pseudonym in place of a value for the target. */
  public Optional<PolicyDecision.Refused> findRefusal(JsonNode restored) {
    Set<String> revealed = findRevealed(restored);
    // A recording has the pseudonyms of another run.
    if (revealed.isEmpty() || context.isReplay()) {
      return Optional.empty();
    }
    return PseudonymText.findUnresolved(restored, context.findValues(revealed).keySet()).stream()
        .filter(revealed::contains)
        .findFirst()
        .map(it -> new PolicyDecision.Refused(PseudonymText.RULE, PseudonymText.explain(it)));
  }

  private Set<String> findRevealed(JsonNode arguments) {
    return GuardrailSelector.forTarget(context.rules(), context.state(), agent, target)
        .filter(AppliedGuardrails::revealsToTarget)
        .stream()
        .flatMap(it -> PseudonymText.findCopies(arguments).stream().filter(it::revealsValueOf))
        .collect(Collectors.toSet());
  }
}
