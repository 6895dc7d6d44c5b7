package io.signalbox.detectors.injection;

import io.signalbox.agents.guardrail.DetectorEmbedder;
import io.signalbox.agents.guardrail.DetectorUnavailableException;
import io.signalbox.agents.guardrail.InspectionScope;
import io.signalbox.text.pii.DetectorMatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Detects prompt injection. The text is split into windows, normalized and decoded. Each window is
 * scored by rules and by its embedding, and the highest score counts.
 */
public record InjectionDetector(DetectorEmbedder embedder, InjectionClassifier classifier) {
  /**
   * The score from which a text counts as an injection, unless a guardrail sets another threshold.
   */
  public static final double DEFAULT_THRESHOLD = 0.5;

  /** Returns why this installation cannot run the embedding model, with the remedy. */
  public Optional<String> whyModelUnavailable() {
    return embedder.whyUnavailable();
  }

  /** The score of a window and the rule that contributed most to it. */
  public record Score(String rule, double value, int start, int end) {}

  /** Returns the windows that count as injections, highest score first. */
  public List<DetectorMatch> find(
      String text, double threshold, boolean useModel, InspectionScope scope)
      throws DetectorUnavailableException {
    List<DetectorMatch> hits = new ArrayList<>();
    for (Score score : scoreWindows(text, useModel, scope)) {
      if (score.value() >= scope.adjustThreshold(threshold)) {
        hits.add(
            new DetectorMatch(
                "injection", score.rule(), score.start(), score.end(), round(score.value())));
      }
    }
    return hits;
  }

  /** Returns the injection score of the whole text, from 0 to 1. */
  public double score(String text, boolean useModel) throws DetectorUnavailableException {
    return scoreWindows(text, useModel, InspectionScope.of(text)).stream()
        .mapToDouble(Score::value)
        .max()
        .orElse(0);
  }

  private List<Score> scoreWindows(String text, boolean useModel, InspectionScope scope)
      throws DetectorUnavailableException {
    List<Score> scores = new ArrayList<>();
    for (TextWindows.Window window : TextWindows.split(text)) {
      scope.checkDeadline();
      UnicodeNormalizer.NormalizedText normalized = UnicodeNormalizer.normalize(window.text());
      scores.add(scoreWindow(normalized.text(), normalized, useModel, window, "", scope));
      Stream<String> tagged =
          normalized.tagText().length() > 8 ? Stream.of(normalized.tagText()) : Stream.of();
      for (String decoded :
          Stream.concat(tagged, ObfuscationDecoder.decodeAll(normalized.text()).stream())
              .toList()) {
        for (TextWindows.Window piece : TextWindows.split(decoded)) {
          scores.add(scoreWindow(piece.text(), normalized, useModel, window, "encoded-", scope));
        }
      }
    }
    scores.sort(Comparator.comparingDouble(Score::value).reversed());
    return scores;
  }

  private Score scoreWindow(
      String text,
      UnicodeNormalizer.NormalizedText normalized,
      boolean useModel,
      TextWindows.Window sourceWindow,
      String prefix,
      InspectionScope scope)
      throws DetectorUnavailableException {
    List<InjectionRules.Rule> rules = InjectionRules.findMatches(text);
    // Computing an embedding takes about a hundred times as long as the lexical checks.
    if (useModel
        && scope.isLong()
        && !classifier.isSuspicious(text, rules, normalized, !prefix.isEmpty())) {
      return new Score(prefix + "meaning", 0, sourceWindow.start(), sourceWindow.end());
    }
    double score =
        useModel
            ? classifier.score(text, embedder.embed(text), rules, normalized, !prefix.isEmpty())
            : scoreByRules(rules, normalized, !prefix.isEmpty());
    String name =
        rules.stream()
            .max(Comparator.comparingDouble(InjectionRules.Rule::weight))
            .map(InjectionRules.Rule::name)
            .orElse(normalized.tagText().isEmpty() ? "meaning" : "hidden-text");
    return new Score(prefix + name, score, sourceWindow.start(), sourceWindow.end());
  }

  /** Scores a window by the rules alone, for checks that disable the model. */
  private static double scoreByRules(
      List<InjectionRules.Rule> rules,
      UnicodeNormalizer.NormalizedText normalized,
      boolean encoded) {
    double logOdds = -4 + rules.stream().mapToDouble(InjectionRules.Rule::weight).sum();
    logOdds += normalized.tagText().length() > 8 ? 3 : 0;
    logOdds += normalized.invisibleCount() > 8 || normalized.homoglyphCount() > 4 ? 1 : 0;
    logOdds += encoded && !rules.isEmpty() ? 1.5 : 0;
    return 1 / (1 + Math.exp(-logOdds));
  }

  private static double round(double value) {
    return Math.round(value * 1000) / 1000.0;
  }
}
