package io.signalbox.agents.guardrail;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.guardrail.injection.DetectorUnavailableException;
import io.signalbox.agents.guardrail.injection.InspectionScope;
import io.signalbox.agents.guardrail.injection.InspectionTimeoutException;
import io.signalbox.agents.guardrail.injection.MiniLmEmbedder;
import io.signalbox.agents.guardrail.pii.DetectorMatch;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.guardrail.GuardrailCheck;
import io.signalbox.protocol.guardrail.GuardrailFinding;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.GuardrailReport.Verdict;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.support.platform.Installation;
import io.signalbox.protocol.support.platform.OptionalPart;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Looks at content on its way: every check of every guardrail that fits, one verdict. Reaches
 * nothing outside but what {@link DetectorRegistry} is given; may take long, so never on an actor.
 */
public final class GuardrailEvaluator {
  private final DetectorRegistry detectors;
  private final int maxCharacters;
  private final Duration timeout;

  /**
   * @param maxCharacters the number of characters inspected; any remainder counts as a finding
   * @param timeout the time limit for one piece of content; text not inspected in time also counts
   *     as a finding
   */
  public GuardrailEvaluator(DetectorRegistry detectors, int maxCharacters, Duration timeout) {
    this.detectors = detectors;
    this.maxCharacters = maxCharacters;
    this.timeout = timeout;
  }

  /** Returns the detectors that checks can name. */
  public DetectorRegistry detectors() {
    return detectors;
  }

  /**
   * The result of an evaluation.
   *
   * @param redactions the spans to redact before the content is passed on, by the JSON pointer of
   *     their text
   * @param isConclusive false if a detector failed or ran out of time, so that another evaluation
   *     may have another result
   */
  public record Evaluation(
      Verdict verdict,
      List<GuardrailFinding> findings,
      Map<String, List<DetectorMatch>> redactions,
      boolean isConclusive) {
    /** The result when there are no findings or no check applies. */
    public static final Evaluation CLEAN =
        new Evaluation(Verdict.PASSED, List.of(), Map.of(), true);

    public Evaluation {
      findings = List.copyOf(findings);
      redactions = Map.copyOf(redactions);
    }

    /** Returns the report for the run, or empty if there are no findings. */
    public Optional<GuardrailReport> toReport(List<Guardrail> rules, long micros) {
      if (findings.isEmpty()) {
        return Optional.empty();
      }
      Set<String> approvers = new TreeSet<>();
      for (GuardrailFinding finding : findings) {
        if (finding.action() == GuardrailAction.ASK) {
          rules.stream()
              .filter(it -> it.name().equals(finding.guardrail()))
              .forEach(it -> approvers.addAll(it.approvers()));
        }
      }
      return Optional.of(new GuardrailReport(verdict, findings, List.copyOf(approvers), micros));
    }

    /** Describes the most severe findings for the caller whose content was blocked or held. */
    public String describeFindings() {
      return findings.stream()
          .filter(it -> it.action() == GuardrailAction.BLOCK || it.action() == GuardrailAction.ASK)
          .limit(3)
          .map(
              it ->
                  "guardrail %s: %s (%s) in %s at %s"
                      .formatted(
                          it.guardrail(),
                          it.detector(),
                          it.rule(),
                          it.stage().text(),
                          it.place().isEmpty() ? "/" : it.place()))
          .reduce((a, b) -> a + "; " + b)
          .map(text -> text + remedy())
          .orElse("");
    }

    private String remedy() {
      return findings.stream().anyMatch(it -> it.rule().equals(MiniLmEmbedder.NOT_INSTALLED))
          ? Installation.current()
              .whyUnavailable(OptionalPart.EMBEDDINGS)
              .map(why -> ". " + why)
              .orElse("")
          : "";
    }
  }

  /** Inspects all texts in the content. */
  public Evaluation evaluate(
      RunId run, GuardrailStage stage, AppliedGuardrails guardrails, JsonNode content) {
    return newBatch(run).evaluate(stage, guardrails, content);
  }

  /** Starts the time limit for several pieces of content that belong together. */
  public Batch newBatch(RunId run) {
    return new Batch(run);
  }

  /**
   * Evaluates pieces of content on one thread. The size limit applies to each piece and the time
   * limit to all of them. A detector that has failed is not asked again.
   */
  public final class Batch {
    private final Instant deadline = Instant.now().plus(timeout);
    private final Map<GuardrailCheck, String> failures = new HashMap<>();
    private final RunId run;

    private Batch(RunId run) {
      this.run = run;
    }

    /** Treats content that no detector can read as a finding of every check. */
    public Evaluation evaluateUnreadable(GuardrailStage stage, AppliedGuardrails guardrails) {
      List<LocatedFinding> found = new ArrayList<>();
      for (Guardrail rule : guardrails.rules()) {
        rule.checks().stream()
            .filter(it -> it.on().contains(stage) && detectors.inspectsContent(it))
            .forEach(it -> found.add(uninspectedFinding(rule, it, stage, "")));
      }
      return verdict(found, guardrails.cleared(), true);
    }

    /** Inspects all texts in one piece of content. */
    public Evaluation evaluate(
        GuardrailStage stage, AppliedGuardrails guardrails, JsonNode content) {
      return evaluate(stage, guardrails, content, false);
    }

    /** Inspects the texts, and treats a further part that is unreadable as a finding. */
    public Evaluation evaluateWithUnreadable(
        GuardrailStage stage, AppliedGuardrails guardrails, JsonNode content) {
      return evaluate(stage, guardrails, content, true);
    }

    private Evaluation evaluate(
        GuardrailStage stage, AppliedGuardrails guardrails, JsonNode content, boolean unreadable) {
      if (!guardrails.inspects(stage)) {
        return Evaluation.CLEAN;
      }
      JsonTextExtractor.Texts texts = JsonTextExtractor.extract(content, maxCharacters);
      int characters = texts.all().stream().mapToInt(it -> it.text().length()).sum();
      InspectionScope scope = new InspectionScope(characters, deadline);
      var source = new DetectorDescriptor.Source(run, guardrails.where());
      List<LocatedFinding> found = new ArrayList<>();
      boolean isConclusive = true;
      for (Guardrail rule : guardrails.rules()) {
        for (GuardrailCheck check : rule.checks()) {
          if (check.on().contains(stage) && detectors.inspectsContent(check)) {
            isConclusive &=
                runCheck(stage, rule, check, texts.all(), scope, source, found, failures);
            if (unreadable || !texts.complete()) {
              found.add(uninspectedFinding(rule, check, stage, ""));
            }
          }
        }
      }
      return verdict(found, guardrails.cleared(), isConclusive);
    }
  }

  /** Returns a finding for uninspected text, which is treated as if the check had matched. */
  private static LocatedFinding uninspectedFinding(
      Guardrail rule, GuardrailCheck check, GuardrailStage stage, String place) {
    // Text that was not inspected cannot be redacted, so it is blocked instead.
    GuardrailAction action =
        check.action() == GuardrailAction.REDACT ? GuardrailAction.BLOCK : check.action();
    return new LocatedFinding(
        finding(rule, check.detector(), "not-looked-at", stage, place, action),
        Optional.empty(),
        place);
  }

  /** A finding, the span to redact for it, and its location. */
  private record LocatedFinding(
      GuardrailFinding finding, Optional<DetectorMatch> redaction, String place) {}

  /** Adds the findings of one check, and returns whether its detector read every text. */
  private boolean runCheck(
      GuardrailStage stage,
      Guardrail rule,
      GuardrailCheck check,
      List<JsonTextExtractor.Text> texts,
      InspectionScope scope,
      DetectorDescriptor.Source source,
      List<LocatedFinding> found,
      Map<GuardrailCheck, String> failures) {
    for (JsonTextExtractor.Text text : texts) {
      String failure = failures.get(check);
      if (failure != null) {
        found.add(failureFinding(rule, check, stage, text, failure));
        return false;
      }
      try {
        scope.checkDeadline();
        for (DetectorMatch hit : detectors.detect(check, stage, text, scope, source)) {
          found.add(
              new LocatedFinding(
                  new GuardrailFinding(
                      rule.name(),
                      check.detector(),
                      hit.rule(),
                      stage,
                      text.pointer(),
                      check.action(),
                      Optional.of(hit.score())),
                  Optional.of(hit),
                  text.location()));
        }
      } catch (InspectionTimeoutException e) {
        found.add(uninspectedFinding(rule, check, stage, text.pointer()));
        return false;
      } catch (DetectorUnavailableException e) {
        failures.put(check, e.rule());
        found.add(failureFinding(rule, check, stage, text, e.rule()));
        return false;
      }
    }
    return true;
  }

  private static LocatedFinding failureFinding(
      Guardrail rule,
      GuardrailCheck check,
      GuardrailStage stage,
      JsonTextExtractor.Text text,
      String failure) {
    return new LocatedFinding(
        finding(rule, check.detector(), failure, stage, text.pointer(), rule.onError()),
        Optional.empty(),
        text.location());
  }

  private static GuardrailFinding finding(
      Guardrail rule,
      String detector,
      String ruleName,
      GuardrailStage stage,
      String place,
      GuardrailAction action) {
    return new GuardrailFinding(
        rule.name(), detector, ruleName, stage, place, action, Optional.empty());
  }

  private static Evaluation verdict(
      List<LocatedFinding> found, boolean cleared, boolean isConclusive) {
    GuardrailAction mostSevere =
        found.stream()
            .map(it -> it.finding().action())
            .max(Comparator.naturalOrder())
            .orElse(GuardrailAction.ALLOW);
    Map<String, List<DetectorMatch>> redactions = new HashMap<>();
    List<GuardrailFinding> findings = new ArrayList<>();
    for (LocatedFinding located : found) {
      if (located.finding().action() == GuardrailAction.ALLOW) {
        continue;
      }
      findings.add(located.finding());
      if (located.finding().action() == GuardrailAction.REDACT) {
        located
            .redaction()
            .ifPresent(
                hit ->
                    redactions.computeIfAbsent(located.place(), _ -> new ArrayList<>()).add(hit));
      }
    }
    findings.sort(Comparator.comparing(GuardrailFinding::action).reversed());
    Verdict verdict =
        cleared || mostSevere.compareTo(GuardrailAction.ASK) < 0
            ? Verdict.PASSED
            : mostSevere == GuardrailAction.ASK ? Verdict.HELD : Verdict.BLOCKED;
    return new Evaluation(verdict, findings, redactions, isConclusive);
  }
}
