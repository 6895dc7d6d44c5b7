package io.signalbox.agents.guardrail.enforcement;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.guardrail.AppliedCheck;
import io.signalbox.agents.guardrail.GuardrailEvaluator.Evaluation;
import io.signalbox.agents.guardrail.GuardrailEvaluator.Piece;
import io.signalbox.analysis.shell.CommandEffect;
import io.signalbox.analysis.shell.LocalCallViews;
import io.signalbox.analysis.shell.RoutineCommandList;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.guardrail.GuardrailFinding;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.GuardrailReport.Verdict;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.local.LocalCallDecision;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Applies the stage {@code arguments} to the calls that a client executes itself. A blocked call is
 * denied, and the rest of its reply passes. A pseudonym could end up in a file, so a call that
 * needs one is denied too. A judge of commands can hold a single call, which the policies then
 * decide as well. Methods block.
 */
public record LocalCallInspector(GuardrailEnforcer enforcer) {

  /**
   * The result for the calls of one reply.
   *
   * @param denials the denied calls, by their index in the reply
   * @param approvers the people who may lift a denial, by its index
   * @param guardrails the rules of the guardrails that named those people
   * @param report the findings, whose verdict either passes or holds the reply
   */
  public record CallVerdicts(
      Map<Integer, LocalCallDecision> denials,
      Map<Integer, List<String>> approvers,
      Map<Integer, List<String>> guardrails,
      Optional<GuardrailReport> report) {}

  /**
   * Inspects the calls as the client would get them, by their index in the reply.
   *
   * @param actions the tools whose arguments are inspected when their job dispatches them
   */
  public CallVerdicts inspect(
      RunId run,
      AppliedGuardrails guards,
      Map<Integer, LocalToolCall> calls,
      List<String> actions) {
    if (calls.isEmpty() || !guards.inspects(GuardrailStage.ARGUMENTS)) {
      return new CallVerdicts(Map.of(), Map.of(), Map.of(), Optional.empty());
    }
    long startNanos = System.nanoTime();
    var pieces =
        calls.values().stream()
            .flatMap(it -> pieces(guards, it, actions.contains(it.qualifiedName())))
            .toList();
    Iterator<Evaluation> evaluations =
        enforcer.evaluator().evaluateAll(run, guards.where(), pieces).iterator();
    Map<Integer, LocalCallDecision> denials = new HashMap<>();
    Map<Integer, List<String>> approvers = new HashMap<>();
    Map<Integer, List<String>> guardrails = new HashMap<>();
    List<GuardrailFinding> findings = new ArrayList<>();
    boolean isHeld = false;
    for (Map.Entry<Integer, LocalToolCall> entry : calls.entrySet()) {
      LocalToolCall call = entry.getValue();
      Evaluation found = evaluations.next();
      Evaluation judged = evaluations.next();
      boolean needsPseudonym = needsPseudonym(guards, call, found);
      Evaluation decided = needsPseudonym ? blockRedactions(found) : found;
      findings.addAll(decided.findings());
      findings.addAll(judged.findings());
      isHeld |= decided.verdict() == Verdict.HELD;
      if (decided.verdict() == Verdict.BLOCKED) {
        String remedy =
            needsPseudonym
                ? ". Leave the value out, or ask an administrator to list this tool in the guardrail's reveal"
                : "";
        String rule = GuardrailRefusals.rule(decided.toReport(guards.rules(), 0));
        String reason = decided.describeFindings() + remedy;
        denials.put(entry.getKey(), LocalCallDecision.deny(call.id(), rule, reason));
      } else if (judged.verdict() != Verdict.PASSED) {
        Optional<GuardrailReport> report = judged.toReport(guards.rules(), 0);
        String rule = GuardrailRefusals.rule(report);
        denials.put(
            entry.getKey(), LocalCallDecision.deny(call.id(), rule, judged.describeFindings()));
        if (judged.verdict() == Verdict.HELD) {
          approvers.put(entry.getKey(), report.orElseThrow().approvers());
          guardrails.put(
              entry.getKey(),
              report.orElseThrow().askingGuardrails().stream().map("guardrail:"::concat).toList());
        }
      }
    }
    long micros = GuardrailEnforcer.microsSince(startNanos);
    Verdict verdict = isHeld ? Verdict.HELD : Verdict.PASSED;
    Verdict stopped = denials.size() > approvers.size() ? Verdict.BLOCKED : Verdict.HELD;
    GuardrailMetrics.recordEvaluation(
        GuardrailStage.ARGUMENTS, denials.isEmpty() ? verdict : stopped, micros);
    findings.sort(Comparator.comparing(GuardrailFinding::action).reversed());
    var merged = new Evaluation(verdict, findings, Map.of(), true);
    return new CallVerdicts(
        denials, approvers, guardrails, merged.toReport(guards.rules(), micros));
  }

  /** Returns a piece for the arguments, and one for the judges of commands. */
  private static Stream<Piece> pieces(
      AppliedGuardrails guards, LocalToolCall call, boolean isAction) {
    List<Guardrail> rules =
        guards.rules().stream().filter(it -> call.names().anyMatch(it::coversLocalTool)).toList();
    List<AppliedCheck> checks =
        AppliedCheck.at(
            GuardrailStage.ARGUMENTS,
            rules.stream()
                .filter(it -> !(isAction && it.coversTool(call.qualifiedName())))
                .toList());
    List<AppliedCheck> judges = AppliedCheck.ofCommands(rules);
    Optional<JsonNode> command = judges.isEmpty() ? Optional.empty() : findCommand(call);
    boolean isUnreadable = call.defect().isPresent();
    return Stream.of(
        new Piece(call.arguments(), checks, isUnreadable, false, false),
        new Piece(command.orElseGet(Json::object), judges, isUnreadable, false, false));
  }

  /** Returns the command, unless the call has none or all of its parts are routine. */
  private static Optional<JsonNode> findCommand(LocalToolCall call) {
    JsonNode arguments = call.arguments();
    JsonNode shell =
        Json.tree(LocalCallViews.of(call.name(), arguments, call.workingDirectory()).shell());
    if (!shell.path("opaque").asBoolean()
        && shell
            .path("commands")
            .valueStream()
            .allMatch(
                it -> CommandEffect.of(it, RoutineCommandList.SHIPPED) == CommandEffect.ROUTINE)) {
      return Optional.empty();
    }
    // The agent's description of its command is left out, because it could persuade the judge.
    var keys = Stream.of("command", "cmd", "commands", "args", "env", "action");
    List<JsonNode> parts = keys.flatMap(it -> arguments.optional(it).stream()).toList();
    boolean isOneText = parts.size() == 1 && parts.getFirst().isTextual();
    return Optional.of(isOneText ? parts.getFirst() : TextNode.valueOf(arguments.toString()));
  }

  private static boolean needsPseudonym(
      AppliedGuardrails guards, LocalToolCall call, Evaluation found) {
    return found.redactions().values().stream()
        .flatMap(List::stream)
        .anyMatch(match -> call.names().noneMatch(it -> guards.reveals(it, match.kind())));
  }

  private static Evaluation blockRedactions(Evaluation found) {
    UnaryOperator<GuardrailFinding> blockUnredactable =
        it -> it.action() == GuardrailAction.REDACT ? it.withAction(GuardrailAction.BLOCK) : it;
    List<GuardrailFinding> findings =
        found.findings().stream()
            .map(blockUnredactable)
            .sorted(Comparator.comparing(GuardrailFinding::action).reversed())
            .toList();
    return new Evaluation(Verdict.BLOCKED, findings, Map.of(), found.isConclusive());
  }
}
