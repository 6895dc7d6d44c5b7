package io.signalbox.agents.guardrail;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Comparators;
import io.signalbox.agents.guardrail.DetectorDescriptor.Batched;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.guardrail.GuardrailCheck;
import io.signalbox.protocol.guardrail.GuardrailFinding;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.GuardrailReport.Verdict;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.guardrail.PseudonymStore.SensitiveValue;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.AnalysedCharacters;
import io.signalbox.protocol.support.platform.Installation;
import io.signalbox.protocol.support.platform.OptionalPart;
import io.signalbox.text.pii.DetectorMatch;
import io.signalbox.text.pii.JsonTextExtractor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Looks at content on its way: every check of every guardrail that fits, one verdict. Reaches
 * nothing outside but what {@link DetectorRegistry} is given; may take long, so never on an actor.
 *
 * @param maxCharacters the number of characters inspected; any remainder counts as a finding
 * @param timeout the time limit for one piece of content; text not inspected in time also counts as
 *     a finding
 */
public record GuardrailEvaluator(DetectorRegistry detectors, int maxCharacters, Duration timeout) {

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

    /** Applies the reviewers' approvals. They are not asked again if another guardrail objects. */
    public Evaluation afterReview(AppliedGuardrails guardrails) {
      if (!guardrails.cleared()) {
        return this;
      }
      List<GuardrailFinding> open = findings.stream().filter(it -> !guardrails.clears(it)).toList();
      boolean isBlocked = verdict == Verdict.BLOCKED && guardrails.reviewed().isPresent();
      return isBlocked || open.stream().anyMatch(it -> it.action() == GuardrailAction.ASK)
          ? new Evaluation(verdict, open, redactions, isConclusive)
          : new Evaluation(Verdict.PASSED, findings, redactions, isConclusive);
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

  /**
   * Content that gets one evaluation, and to which the size limit applies.
   *
   * @param hasUnreadable whether it has a further part that no detector can read, which is a
   *     finding of every check
   * @param fromTool whether a tool returned it
   * @param needsAllMatches false if a service may stop at the first text that it objects to
   */
  public record Piece(
      JsonNode content,
      List<AppliedCheck> checks,
      boolean hasUnreadable,
      boolean fromTool,
      boolean needsAllMatches) {
    public Piece {
      checks = List.copyOf(checks);
    }
  }

  /**
   * The data that the receiver of some content is meant to get.
   *
   * @param kinds tests for the kinds of value that are not redacted
   * @param values the values that were redacted earlier. A check does not find them again, although
   *     it may find something else in them, such as a forbidden domain.
   */
  public record Revealed(Predicate<String> kinds, List<SensitiveValue> values) {
    public static final Revealed NONE = new Revealed(_ -> false, List.of());

    private List<LocatedFinding> applyTo(List<LocatedFinding> found, JsonNode content) {
      return found.stream()
          .filter(it -> !covers(it, content))
          .map(
              it ->
                  new LocatedFinding(
                      it.finding(),
                      it.redaction().filter(hit -> !kinds.test(hit.kind())),
                      it.place()))
          .toList();
    }

    private boolean covers(LocatedFinding found, JsonNode content) {
      if (values.isEmpty() || found.redaction().isEmpty()) {
        return false;
      }
      DetectorMatch hit = found.redaction().get();
      String text = JsonTextExtractor.textAt(content, found.place());
      boolean redacts = found.finding().action() == GuardrailAction.REDACT;
      return values.stream()
          .filter(it -> redacts || it.kind().equals(hit.kind()))
          .flatMap(it -> TextSpan.findAll(text, it.value()).stream())
          .anyMatch(it -> it.start() <= hit.start() && hit.end() <= it.end());
    }
  }

  /** Inspects all texts in content that may also have an unreadable part. */
  public Evaluation evaluate(
      RunId run,
      GuardrailStage stage,
      AppliedGuardrails guardrails,
      JsonNode content,
      boolean hasUnreadable,
      Revealed revealed) {
    List<AppliedCheck> checks = AppliedCheck.at(stage, guardrails.rules());
    Piece piece = new Piece(content, checks, hasUnreadable, stage == GuardrailStage.RESULT, false);
    Evaluation found = evaluateAll(run, guardrails.where(), List.of(piece), revealed).getFirst();
    return found.afterReview(guardrails);
  }

  /** Evaluates pieces of content within one time limit, and returns their results in order. */
  public List<Evaluation> evaluateAll(RunId run, Guardrail.Location where, List<Piece> pieces) {
    return evaluateAll(run, where, pieces, Revealed.NONE);
  }

  private List<Evaluation> evaluateAll(
      RunId run, Guardrail.Location where, List<Piece> pieces, Revealed revealed) {
    List<CheckRunner.Progress> progress =
        pieces.stream().map(it -> new CheckRunner.Progress(it, maxCharacters)).toList();
    new CheckRunner(
            detectors, new DetectorDescriptor.Source(run, where), NodeClock.now().plus(timeout))
        .run(progress);
    return progress.stream()
        .map(it -> verdict(revealed.applyTo(it.found(), it.piece.content()), it.isConclusive()))
        .toList();
  }

  private static Evaluation verdict(List<LocatedFinding> found, boolean isConclusive) {
    var strictest = found.stream().map(it -> it.finding().action()).max(Comparator.naturalOrder());
    GuardrailAction mostSevere = strictest.orElse(GuardrailAction.ALLOW);
    Map<String, List<DetectorMatch>> redactions = new HashMap<>();
    List<GuardrailFinding> findings = new ArrayList<>();
    for (LocatedFinding located : found) {
      if (located.finding().action() == GuardrailAction.ALLOW) {
        continue;
      }
      findings.add(located.finding());
      if (located.finding().action() == GuardrailAction.REDACT) {
        Optional<DetectorMatch> redaction = located.redaction();
        redaction.ifPresent(
            hit -> redactions.computeIfAbsent(located.place(), _ -> new ArrayList<>()).add(hit));
      }
    }
    findings.sort(Comparator.comparing(GuardrailFinding::action).reversed());
    Verdict verdict =
        mostSevere.compareTo(GuardrailAction.ASK) < 0
            ? Verdict.PASSED
            : mostSevere == GuardrailAction.ASK ? Verdict.HELD : Verdict.BLOCKED;
    return new Evaluation(verdict, findings, redactions, isConclusive);
  }

  /**
   * Runs the checks of several pieces of content, so that a service gets the texts of all of them
   * together. Every detector reads the {@link DecodedText}. A detector that has failed is not asked
   * again. An instance serves one inspection.
   */
  private static final class CheckRunner {
    private static final String UNINSPECTED = "not-looked-at";
    private static final long YIELD_NANOS = Duration.ofMillis(2).toNanos();

    private final DetectorRegistry detectors;
    private final DetectorDescriptor.Source source;
    private final Instant deadline;
    private final Map<GuardrailCheck, DetectorUnavailableException> failures = new HashMap<>();
    private long yieldedAt = System.nanoTime();

    /** Collects the findings of one piece. */
    static final class Progress {
      private final GuardrailEvaluator.Piece piece;
      private final JsonTextExtractor.Texts texts;
      private final List<LocatedFinding> found = new ArrayList<>();
      private final Map<String, DecodedText> decoded = new HashMap<>();
      private boolean isConclusive = true;

      Progress(GuardrailEvaluator.Piece piece, int maxCharacters) {
        this.piece = piece;
        this.texts =
            piece.checks().isEmpty()
                ? new JsonTextExtractor.Texts(List.of(), true)
                : JsonTextExtractor.extract(piece.content(), maxCharacters);
        texts.all().forEach(it -> AnalysedCharacters.add(it.text().length()));
      }

      List<LocatedFinding> found() {
        return found;
      }

      boolean isConclusive() {
        return isConclusive;
      }

      private DecodedText decode(JsonTextExtractor.Text text) {
        // In a shell command, an escaped quote means something else than a quote.
        int layers =
            piece.checks().getFirst().check().judgesCommands() ? 0 : DecodedText.MAX_LAYERS;
        return decoded.computeIfAbsent(text.location(), _ -> DecodedText.of(text.text(), layers));
      }

      private void add(
          AppliedCheck applied, JsonTextExtractor.Text text, List<DetectorMatch> hits) {
        for (DetectorMatch hit : hits) {
          var action =
              hit.isRedactable() ? applied.check().action() : applied.actionWithoutRedaction();
          String rule = applied.rule().name();
          String detector = applied.check().detector();
          var score = Optional.of(hit.score());
          var finding =
              new GuardrailFinding(
                  rule, detector, hit.rule(), applied.stage(), text.pointer(), action, score);
          found.add(new LocatedFinding(finding, Optional.of(hit), text.location()));
        }
      }

      /** Uninspected text is treated as if the check had matched. */
      private void addUninspected(AppliedCheck applied, String place) {
        var finding = applied.finding(UNINSPECTED, place, applied.actionWithoutRedaction());
        found.add(new LocatedFinding(finding, Optional.empty(), place));
      }

      private void fail(AppliedCheck applied, String place, DetectorUnavailableException cause) {
        isConclusive = false;
        if (cause instanceof InspectionTimeoutException) {
          addUninspected(applied, place);
        } else {
          GuardrailAction action = applied.rule().onError();
          if (cause.rule().equals(DetectorRegistry.UNKNOWN)) {
            // A tolerance for outages must not turn a check off for good.
            action = Comparators.max(action, applied.actionWithoutRedaction());
          }
          var finding = applied.finding(cause.rule(), place, action);
          found.add(new LocatedFinding(finding, Optional.empty(), place));
        }
      }
    }

    private record Group(AppliedCheck applied, boolean fromTool) {}

    CheckRunner(DetectorRegistry detectors, DetectorDescriptor.Source source, Instant deadline) {
      this.detectors = detectors;
      this.source = source;
      this.deadline = deadline;
    }

    /** Adds the findings of all checks to the pieces. */
    void run(List<Progress> pieces) {
      Map<Group, List<Progress>> groups = new LinkedHashMap<>();
      for (Progress it : pieces) {
        for (AppliedCheck applied : it.piece.checks()) {
          if (detectors.inspectsContent(applied.check())) {
            Group group = new Group(applied, it.piece.fromTool());
            groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(it);
          }
        }
      }
      groups.forEach(
          (group, members) -> {
            Optional<Batched> service = detectors.findService(group.applied().check());
            if (service.isPresent()) {
              askService(service.get(), group, members);
            } else {
              members.forEach(it -> detect(group.applied(), it));
            }
            members.stream()
                .filter(it -> it.piece.hasUnreadable() || !it.texts.complete())
                .forEach(it -> it.addUninspected(group.applied(), ""));
          });
    }

    private void detect(AppliedCheck applied, Progress piece) {
      int characters = piece.texts.all().stream().mapToInt(it -> it.text().length()).sum();
      InspectionScope scope = new InspectionScope(characters, deadline);
      for (JsonTextExtractor.Text text : piece.texts.all()) {
        try {
          requireAvailable(applied);
          scope.checkDeadline();
          shareCarrier();
          DecodedText decoded = piece.decode(text);
          var read = new JsonTextExtractor.Text(text.location(), text.key(), decoded.text());
          List<DetectorMatch> hits =
              detectors.detect(applied.check(), applied.stage(), read, scope, source);
          if (decoded.differs()) {
            // A key may only look as if it had an escape, and a pattern may look for escapes.
            hits =
                decoded.merge(
                    hits, detectors.detect(applied.check(), applied.stage(), text, scope, source));
          }
          piece.add(applied, text, hits);
        } catch (DetectorUnavailableException e) {
          failures.put(applied.check(), e);
          piece.fail(applied, text.pointer(), e);
          return;
        }
      }
    }

    /** Short texts are read on the caller's virtual thread, and content may have thousands. */
    @SuppressWarnings("ThreadPriorityCheck")
    private void shareCarrier() {
      if (System.nanoTime() - yieldedAt > YIELD_NANOS) {
        Thread.yield();
        yieldedAt = System.nanoTime();
      }
    }

    private void askService(Batched service, Group group, List<Progress> pieces) {
      AppliedCheck applied = group.applied();
      boolean redacts = applied.check().action() == GuardrailAction.REDACT;
      List<Batched.Text> texts = new ArrayList<>();
      for (int i = 0; i < pieces.size(); i++) {
        boolean needsAll = redacts || pieces.get(i).piece.needsAllMatches();
        for (JsonTextExtractor.Text text : pieces.get(i).texts.all()) {
          texts.add(new Batched.Text(pieces.get(i).decode(text).text(), i, needsAll));
        }
      }
      var scope = new InspectionScope(0, deadline);
      var batch =
          new Batched.Batch(
              applied.check().options(), applied.stage(), group.fromTool(), scope, source);
      try {
        requireAvailable(applied);
        Iterator<List<DetectorMatch>> matches = service.detectAll(batch, texts).iterator();
        for (Progress piece : pieces) {
          for (var text : piece.texts.all()) {
            piece.add(applied, text, piece.decode(text).toWritten(matches.next()));
          }
        }
      } catch (DetectorUnavailableException e) {
        failures.put(applied.check(), e);
        pieces.stream()
            .filter(it -> !it.texts.all().isEmpty())
            .forEach(it -> it.fail(applied, it.texts.all().getFirst().pointer(), e));
      }
    }

    private void requireAvailable(AppliedCheck applied) throws DetectorUnavailableException {
      DetectorUnavailableException earlier = failures.get(applied.check());
      if (earlier != null) {
        throw earlier;
      }
    }
  }

  /** A finding, the span to redact for it, and the location of its text. */
  private record LocatedFinding(
      GuardrailFinding finding, Optional<DetectorMatch> redaction, String place) {}
}
