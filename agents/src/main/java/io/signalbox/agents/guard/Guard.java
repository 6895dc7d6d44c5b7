package io.signalbox.agents.guard;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.guard.injection.DetectorDown;
import io.signalbox.agents.guard.injection.Scope;
import io.signalbox.agents.guard.injection.TookTooLong;
import io.signalbox.agents.guard.sensitive.Hit;
import io.signalbox.protocol.guard.Action;
import io.signalbox.protocol.guard.Check;
import io.signalbox.protocol.guard.Finding;
import io.signalbox.protocol.guard.Guarded;
import io.signalbox.protocol.guard.Guarded.Verdict;
import io.signalbox.protocol.guard.Guardrail;
import io.signalbox.protocol.guard.Guards;
import io.signalbox.protocol.guard.Stage;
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
public final class Guard {
  private final DetectorRegistry detectors;
  private final int mostCharacters;
  private final Duration longest;

  /**
   * @param mostCharacters the number of characters inspected; any remainder counts as a finding
   * @param longest the time limit for one piece of content; text not inspected in time also counts
   *     as a finding
   */
  public Guard(DetectorRegistry detectors, int mostCharacters, Duration longest) {
    this.detectors = detectors;
    this.mostCharacters = mostCharacters;
    this.longest = longest;
  }

  /** Returns the detectors that checks can name. */
  public DetectorRegistry detectors() {
    return detectors;
  }

  /**
   * The result of an evaluation.
   *
   * @param cuts the spans to redact before the content is passed on, by the JSON pointer of their
   *     text
   */
  public record Looked(Verdict verdict, List<Finding> findings, Map<String, List<Hit>> cuts) {
    /** The result when there are no findings or no check applies. */
    public static final Looked CLEAN = new Looked(Verdict.PASSED, List.of(), Map.of());

    public Looked {
      findings = List.copyOf(findings);
      cuts = Map.copyOf(cuts);
    }

    /** Returns the report for the run, or empty if there are no findings. */
    public Optional<Guarded> told(List<Guardrail> rules, long micros) {
      if (findings.isEmpty()) {
        return Optional.empty();
      }
      Set<String> asking = new TreeSet<>();
      for (Finding finding : findings) {
        if (finding.action() == Action.ASK) {
          rules.stream()
              .filter(it -> it.name().equals(finding.guardrail()))
              .forEach(it -> asking.addAll(it.approvers()));
        }
      }
      return Optional.of(new Guarded(verdict, findings, List.copyOf(asking), micros));
    }

    /** Describes the most severe findings for the caller whose content was blocked or held. */
    public String why() {
      return findings.stream()
          .filter(it -> it.action() == Action.BLOCK || it.action() == Action.ASK)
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
          .orElse("");
    }
  }

  /** Inspects all texts in the content. */
  public Looked look(Stage stage, Guards guards, JsonNode content) {
    if (!guards.watch(stage)) {
      return Looked.CLEAN;
    }
    JsonTexts.Texts texts = JsonTexts.of(content, mostCharacters);
    int characters = texts.all().stream().mapToInt(it -> it.text().length()).sum();
    Scope scope = new Scope(characters, Instant.now().plus(longest));
    List<Found> found = new ArrayList<>();
    for (Guardrail rule : guards.rules()) {
      for (Check check : rule.checks()) {
        if (check.on().contains(stage) && detectors.inspectsContent(check)) {
          look(stage, rule, check, texts.all(), scope, found);
          if (!texts.whole()) {
            found.add(unseen(rule, check, stage, ""));
          }
        }
      }
    }
    return verdict(found, guards.cleared());
  }

  /** Returns a finding for uninspected text, which is treated as if the check had matched. */
  private static Found unseen(Guardrail rule, Check check, Stage stage, String place) {
    // Text that was not inspected cannot be redacted, so it is blocked instead.
    Action action = check.action() == Action.REDACT ? Action.BLOCK : check.action();
    return new Found(
        finding(rule, check.detector(), "not-looked-at", stage, place, action),
        Optional.empty(),
        place);
  }

  /** A finding, the span to redact for it, and its location. */
  private record Found(Finding finding, Optional<Hit> cut, String place) {}

  private void look(
      Stage stage,
      Guardrail rule,
      Check check,
      List<JsonTexts.Text> texts,
      Scope scope,
      List<Found> found) {
    for (JsonTexts.Text text : texts) {
      try {
        scope.checkTime();
        for (Hit hit : detectors.detect(check, stage, text, scope)) {
          found.add(
              new Found(
                  new Finding(
                      rule.name(),
                      check.detector(),
                      hit.rule(),
                      stage,
                      text.pointer(),
                      check.action(),
                      Optional.of(hit.score())),
                  Optional.of(hit),
                  text.place()));
        }
      } catch (TookTooLong e) {
        found.add(unseen(rule, check, stage, text.pointer()));
        return;
      } catch (DetectorDown e) {
        found.add(
            new Found(
                finding(rule, check.detector(), e.rule(), stage, text.pointer(), rule.onError()),
                Optional.empty(),
                text.place()));
        return;
      }
    }
  }

  private static Finding finding(
      Guardrail rule, String detector, String what, Stage stage, String place, Action action) {
    return new Finding(rule.name(), detector, what, stage, place, action, Optional.empty());
  }

  private static Looked verdict(List<Found> found, boolean cleared) {
    Action gravest =
        found.stream()
            .map(it -> it.finding().action())
            .max(Comparator.naturalOrder())
            .orElse(Action.ALLOW);
    Map<String, List<Hit>> cuts = new HashMap<>();
    List<Finding> findings = new ArrayList<>();
    for (Found one : found) {
      if (one.finding().action() == Action.ALLOW) {
        continue;
      }
      findings.add(one.finding());
      if (one.finding().action() == Action.REDACT) {
        one.cut()
            .ifPresent(hit -> cuts.computeIfAbsent(one.place(), _ -> new ArrayList<>()).add(hit));
      }
    }
    findings.sort(Comparator.comparing(Finding::action).reversed());
    Verdict verdict =
        cleared || gravest.compareTo(Action.ASK) < 0
            ? Verdict.PASSED
            : gravest == Action.ASK ? Verdict.HELD : Verdict.BLOCKED;
    return new Looked(verdict, findings, cuts);
  }
}
