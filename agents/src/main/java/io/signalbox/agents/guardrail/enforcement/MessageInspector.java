package io.signalbox.agents.guardrail.enforcement;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.guardrail.GuardrailEvaluator;
import io.signalbox.agents.guardrail.GuardrailEvaluator.Evaluation;
import io.signalbox.agents.guardrail.Redactor;
import io.signalbox.agents.guardrail.content.MessageContent;
import io.signalbox.agents.guardrail.content.ModelDocument;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailCheck;
import io.signalbox.protocol.guardrail.GuardrailFinding;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.GuardrailReport.Verdict;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.guardrail.PseudonymStore;
import io.signalbox.protocol.guardrail.PseudonymStore.SensitiveValue;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Applies guardrails to the messages of model calls. The detectors read each message of a request
 * once, however often a client resends it. A node remembers only digests and the positions of
 * matches. Methods block, so call them on a virtual thread.
 */
public final class MessageInspector {
  /** A clean message counts as one entry of about 150 bytes, and each match as one more. */
  private static final int MAX_CACHED_ENTRIES = 200_000;

  private static final int MAX_REMEMBERED_MESSAGES = 50_000;

  private final GuardrailEnforcer enforcer;
  private final WeightedLruCache<Evaluation> results =
      new WeightedLruCache<>(MAX_CACHED_ENTRIES, it -> 1 + it.findings().size());

  /** The messages with findings that have passed in a conversation. */
  private final WeightedLruCache<Passage> passed =
      new WeightedLruCache<>(MAX_REMEMBERED_MESSAGES, _ -> 1);

  private enum Passage {
    REPORTED,
    APPROVED
  }

  /**
   * The call whose messages are inspected.
   *
   * @param scope absent if the request is not in a thread, so that pseudonyms belong to the run
   * @param isStored false if nothing about the call may be stored, not even its pseudonyms
   */
  public record InspectedCall(
      RunId run, Optional<PseudonymStore.CallScope> scope, boolean isStored) {
    private String conversation() {
      return scope.map(it -> it.thread() + (it.inJob() ? run.text() : "")).orElse(run.text());
    }
  }

  /**
   * The result for a request or response.
   *
   * @param redacted the new content of each message that has changed
   * @param report the findings that the run has to record
   */
  public record MessageVerdict(
      Map<MessageContent, JsonNode> redacted, Optional<GuardrailReport> report, String reason) {
    /** Returns the verdict, which is to pass if there is nothing to report. */
    public Verdict verdict() {
      return report.map(GuardrailReport::verdict).orElse(Verdict.PASSED);
    }
  }

  /** A message with findings, and its key within its conversation. */
  private record Flagged(MessageContent message, Evaluation evaluation, String key) {}

  public MessageInspector(GuardrailEnforcer enforcer) {
    this.enforcer = enforcer;
  }

  /** Inspects a request as {@code input}. */
  public MessageVerdict inspectRequest(
      InspectedCall call, AppliedGuardrails guards, ModelDocument request) {
    long startNanos = System.nanoTime();
    List<Flagged> flagged = evaluateRequest(call, guards, request);
    List<Flagged> reported = new ArrayList<>();
    for (Flagged it : flagged) {
      Optional<Passage> earlier = passed.find(it.key());
      boolean isSettled =
          it.evaluation().verdict() == Verdict.PASSED
              ? earlier.isPresent() && request.isAnswered(it.message())
              : earlier.equals(Optional.of(Passage.APPROVED));
      if (!isSettled || !it.evaluation().isConclusive()) {
        reported.add(it);
      }
    }
    Verdict verdict = guards.cleared() ? Verdict.PASSED : mostSevere(reported);
    MessageVerdict result =
        conclude(
            call,
            GuardrailStage.INPUT,
            guards,
            merge(verdict, reported),
            verdict == Verdict.PASSED ? flagged : List.of(),
            startNanos);
    if (result.verdict() == Verdict.PASSED && call.scope().isPresent()) {
      reported.forEach(it -> remember(it, call.scope().get().inJob()));
    }
    return result;
  }

  /** Inspects a response as {@code output}. An approval of the request does not cover it. */
  public MessageVerdict inspectResponse(
      InspectedCall call, AppliedGuardrails guards, ModelDocument response) {
    long startNanos = System.nanoTime();
    GuardrailEvaluator.Batch batch = enforcer.evaluator().newBatch(call.run());
    AppliedGuardrails uncleared = withChecks(guards, _ -> true);
    List<Flagged> flagged = new ArrayList<>();
    for (MessageContent message : inspected(response)) {
      Evaluation found = evaluate(batch, GuardrailStage.OUTPUT, uncleared, message);
      flagged.add(new Flagged(message, found, ""));
    }
    Verdict verdict = mostSevere(flagged);
    // A held response is delivered as it is stored, so it is redacted before the approval.
    return conclude(
        call,
        GuardrailStage.OUTPUT,
        guards,
        merge(verdict, flagged),
        verdict == Verdict.BLOCKED ? List.of() : flagged,
        startNanos);
  }

  private List<Flagged> evaluateRequest(
      InspectedCall call, AppliedGuardrails guards, ModelDocument request) {
    GuardrailEvaluator.Batch batch = enforcer.evaluator().newBatch(call.run());
    AppliedGuardrails all = withChecks(guards, _ -> true);
    AppliedGuardrails own = withChecks(guards, enforcer.detectors()::inspectsOwnMessages);
    String version = digest(call.run().tenant(), Json.tree(guards.rules()));
    Map<String, Integer> occurrences = new HashMap<>();
    List<Flagged> flagged = new ArrayList<>();
    for (MessageContent message : inspected(request)) {
      String key = digest(version + message.isOwn() + message.unreadableType(), message.content());
      Optional<Evaluation> cached = results.find(key);
      Evaluation found =
          cached.orElseGet(
              () -> evaluate(batch, GuardrailStage.INPUT, message.isOwn() ? own : all, message));
      if (cached.isEmpty() && found.isConclusive()) {
        results.put(key, found.findings().isEmpty() ? Evaluation.CLEAN : found);
      }
      if (!found.findings().isEmpty()) {
        // The same words at a later point of the conversation are a new message.
        int occurrence = occurrences.merge(key, 1, Integer::sum);
        flagged.add(new Flagged(message, found, key + occurrence + "|" + call.conversation()));
      }
    }
    return flagged;
  }

  private List<MessageContent> inspected(ModelDocument document) {
    return document.messages().stream()
        .filter(it -> it.unreadableType().filter(enforcer::skipsFilesOf).isEmpty())
        .toList();
  }

  private static Evaluation evaluate(
      GuardrailEvaluator.Batch batch,
      GuardrailStage stage,
      AppliedGuardrails guards,
      MessageContent message) {
    return message.unreadableType().isPresent()
        ? batch.evaluateUnreadable(stage, guards)
        : batch.evaluate(stage, guards, message.content());
  }

  /** A held message has passed only because a person approved the request. */
  private void remember(Flagged it, boolean inJob) {
    Verdict verdict = it.evaluation().verdict();
    if (it.evaluation().isConclusive() && verdict != Verdict.BLOCKED) {
      passed.put(it.key(), verdict == Verdict.HELD && inJob ? Passage.APPROVED : Passage.REPORTED);
    }
  }

  private static Verdict mostSevere(List<Flagged> messages) {
    List<Verdict> verdicts = messages.stream().map(it -> it.evaluation().verdict()).toList();
    return Stream.of(Verdict.BLOCKED, Verdict.HELD)
        .filter(verdicts::contains)
        .findFirst()
        .orElse(Verdict.PASSED);
  }

  private static Evaluation merge(Verdict verdict, List<Flagged> messages) {
    return new Evaluation(
        verdict,
        messages.stream()
            .flatMap(it -> it.evaluation().findings().stream().map(f -> locate(it.message(), f)))
            .sorted(Comparator.comparing(GuardrailFinding::action).reversed())
            .toList(),
        Map.of(),
        true);
  }

  private static GuardrailFinding locate(MessageContent message, GuardrailFinding it) {
    return new GuardrailFinding(
        it.guardrail(),
        it.detector(),
        it.rule(),
        it.stage(),
        message.locate(it.place()),
        it.action(),
        it.score());
  }

  /** Redacts the messages with the pseudonyms from one request to the store. */
  private MessageVerdict conclude(
      InspectedCall call,
      GuardrailStage stage,
      AppliedGuardrails guards,
      Evaluation merged,
      List<Flagged> toRedact,
      long startNanos) {
    List<Flagged> changing =
        toRedact.stream().filter(it -> !it.evaluation().redactions().isEmpty()).toList();
    Set<SensitiveValue> values = new LinkedHashSet<>();
    for (Flagged it : changing) {
      values.addAll(Redactor.valuesToRedact(it.message().content(), it.evaluation().redactions()));
    }
    Optional<Map<SensitiveValue, String>> names =
        values.isEmpty() || !call.isStored()
            ? Optional.of(PseudonymStore.unstored(values))
            : enforcer.assign(call.run(), call.scope(), values);
    if (names.isEmpty()) {
      GuardrailEnforcer.Inspection failed =
          GuardrailEnforcer.redactionFailed(
              Json.object(), guards, stage, GuardrailEnforcer.microsSince(startNanos));
      return new MessageVerdict(Map.of(), failed.report(), failed.reason());
    }
    Map<MessageContent, JsonNode> redacted = new LinkedHashMap<>();
    for (Flagged it : changing) {
      redacted.put(
          it.message(),
          Redactor.apply(it.message().content(), it.evaluation().redactions(), names.get()));
    }
    long micros = GuardrailEnforcer.microsSince(startNanos);
    GuardrailMetrics.recordEvaluation(stage, merged.verdict(), micros);
    return new MessageVerdict(
        redacted, merged.toReport(guards.rules(), micros), merged.describeFindings());
  }

  /** Returns the guardrails with some of their checks, and without an approval. */
  static AppliedGuardrails withChecks(AppliedGuardrails guards, Predicate<GuardrailCheck> applies) {
    return new AppliedGuardrails(
        guards.where(),
        guards.rules().stream()
            .map(
                it ->
                    new Guardrail(
                        it.name(),
                        it.namespaces(),
                        it.agents(),
                        it.tools(),
                        it.checks().stream().filter(applies).toList(),
                        it.reveal(),
                        it.approvers(),
                        it.onError()))
            .toList(),
        false);
  }

  private static String digest(String prefix, JsonNode value) {
    MessageDigest hash = Sha256.newDigest();
    hash.update((prefix + "\n").getBytes(StandardCharsets.UTF_8));
    return Base64.getEncoder().encodeToString(hash.digest(RawJson.serialize(value)));
  }
}
