package io.signalbox.agents.guardrail.enforcement;

import io.signalbox.agents.trace.ToolCallSpan;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.GuardrailFinding;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.GuardrailReport.Verdict;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.guardrail.PseudonymStore.SensitiveValue;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand.Performed;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Applies guardrails around a call: to the arguments before they are sent, and to the result before
 * it is returned.
 */
public record GuardedCallExecutor(GuardrailEnforcer enforcer) {

  /** Executes the call if its arguments pass, and returns the outcome after inspecting it. */
  public Performed execute(Perform request, Function<Perform, Outcome> executor) {
    if (request.guards().isEmpty()) {
      Outcome outcome = ToolCallSpan.trace(request, () -> executor.apply(request));
      return toResult(request, outcome, Optional.empty());
    }
    // A span omits redacted arguments, and the values that are revealed to this tool only.
    AtomicBoolean isUnchanged = new AtomicBoolean();
    Function<Perform, Outcome> observed =
        sent -> {
          isUnchanged.set(sent.arguments().equals(request.arguments()));
          return executor.apply(sent);
        };
    ToolCallSpan span = ToolCallSpan.start(request);
    Performed performed = span.run(() -> executeGuarded(request, request.guards().get(), observed));
    boolean isRestored = request.guards().get().revealsToTarget();
    span.finish(
        performed.outcome(), isUnchanged.get() && !isRestored && performed.guarded().isEmpty());
    return performed;
  }

  private Performed executeGuarded(
      Perform request, AppliedGuardrails guardrails, Function<Perform, Outcome> executor) {
    if (request.mode() == Perform.Mode.PROBE && !request.carriesReport()) {
      // A probe for a pseudonym would find nothing, and the call would be sent a second time.
      Outcome found =
          enforcer.refusePseudonyms(request.run(), guardrails, request.arguments()).isPresent()
              ? new Outcome.Unknown("The probe was not sent, because its call has a pseudonym.")
              : executor.apply(request);
      return inspectResult(request, guardrails, found, Optional.empty());
    }
    if (request.hasToolOfKind(ClientTool.ANSWER_KIND) || request.carriesReport()) {
      return inspectResult(request, guardrails, executor.apply(request), Optional.empty());
    }
    Optional<Outcome.Failed> refusal =
        enforcer.refusePseudonyms(request.run(), guardrails, request.arguments());
    if (refusal.isPresent()) {
      return toResult(request, refusal.get(), Optional.empty());
    }
    List<SensitiveValue> revealed;
    try {
      revealed = enforcer.findRevealed(request.run(), guardrails);
    } catch (TimeoutException | ExecutionException e) {
      return toResult(
          request, GuardrailEnforcer.storeUnavailable(request.run(), e), Optional.empty());
    }
    var inspection =
        enforcer.inspectArguments(request.run(), guardrails, request.arguments(), revealed);
    if (!inspection.passed()) {
      Outcome refused = GuardrailRefusals.toOutcome(inspection.report(), inspection.reason());
      return new Performed(request.key(), request.attempt(), refused, inspection.report());
    }
    Outcome outcome = executor.apply(request.withArguments(inspection.content()));
    // A client tool has no result yet.
    return request.hasToolOfKind(ClientTool.KIND) || request.hasToolOfKind(LocalToolCall.KIND)
        ? toResult(request, outcome, inspection.report())
        : inspectResult(request, guardrails, outcome, inspection.report());
  }

  private Performed inspectResult(
      Perform request,
      AppliedGuardrails guardrails,
      Outcome outcome,
      Optional<GuardrailReport> before) {
    Outcome inspected =
        outcome.mapMessages(text -> enforcer.inspectErrorText(request.run(), guardrails, text));
    if (outcome.errorResponse().isPresent()) {
      var whole =
          enforcer.inspect(
              request.run(), GuardrailStage.RESULT, guardrails, outcome.errorResponse().get());
      inspected =
          whole.passed()
              ? inspected.withErrorResponse(Optional.of(whole.content()))
              : inspected.mapMessages(
                  it -> it + "\nAll other parts were withheld, " + whole.reason());
    }
    return inspected instanceof Outcome.Succeeded succeeded
        ? inspectResult(request, guardrails, succeeded, before)
        : toResult(request, inspected, before);
  }

  private Performed inspectResult(
      Perform request,
      AppliedGuardrails guardrails,
      Outcome.Succeeded succeeded,
      Optional<GuardrailReport> before) {
    var inspection =
        enforcer.inspect(request.run(), GuardrailStage.RESULT, guardrails, succeeded.result());
    Optional<GuardrailReport> merged = mergeReports(before, inspection.report());
    boolean blocked = inspection.report().map(it -> it.verdict() == Verdict.BLOCKED).orElse(false);
    if (!blocked) {
      return toResult(request, succeeded.withResult(inspection.content()), merged);
    }
    // A call that had a side effect is never reported as failed, because it would be retried.
    boolean readOnly = request.tool().map(it -> it.risk() == ToolRisk.READ).orElse(false);
    return toResult(
        request,
        readOnly
            ? GuardrailRefusals.toOutcome(inspection.report(), inspection.reason())
            : new Outcome.Succeeded(HeldResults.withheld(inspection.reason()), succeeded.usage()),
        merged);
  }

  private static Performed toResult(
      Perform request, Outcome outcome, Optional<GuardrailReport> report) {
    return new Performed(request.key(), request.attempt(), outcome, report);
  }

  /**
   * Merges the findings for the arguments and for the result, and keeps the verdict for the result.
   */
  public static Optional<GuardrailReport> mergeReports(
      Optional<GuardrailReport> before, Optional<GuardrailReport> after) {
    if (before.isEmpty() || after.isEmpty()) {
      return after.isPresent() ? after : before;
    }
    List<GuardrailFinding> findings = new ArrayList<>(before.get().findings());
    findings.addAll(after.get().findings());
    findings.sort((a, b) -> b.action().compareTo(a.action()));
    var approvers = new TreeSet<>(after.get().approvers());
    long micros = before.get().micros() + after.get().micros();
    return Optional.of(
        new GuardrailReport(after.get().verdict(), findings, List.copyOf(approvers), micros));
  }
}
