package io.signalbox.agents.guard.injection;

import io.signalbox.agents.guard.sensitive.Hit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Detects prompt injection. The text is split into windows, normalized and decoded. Each window is
 * scored by rules and by its embedding, and the highest score counts.
 */
public final class InjectionDetector {
  /**
   * The score from which a text counts as an injection, unless a guardrail sets another threshold.
   */
  public static final double THRESHOLD = 0.5;

  private final Embedder embedder;
  private final Classifier classifier;

  public InjectionDetector(Embedder embedder, Classifier classifier) {
    this.embedder = embedder;
    this.classifier = classifier;
  }

  /** The score of a window and the rule that contributed most to it. */
  public record Score(String rule, double value, int start, int end) {}

  /** Returns the windows that count as injections, highest score first. */
  public List<Hit> find(String text, double threshold, boolean model, Scope scope)
      throws DetectorDown {
    List<Hit> hits = new ArrayList<>();
    for (Score score : scores(text, model, scope)) {
      if (score.value() >= scope.needed(threshold)) {
        hits.add(
            new Hit("injection", score.rule(), score.start(), score.end(), round(score.value())));
      }
    }
    return hits;
  }

  /** Returns the injection score of the whole text, from 0 to 1. */
  public double score(String text, boolean model) throws DetectorDown {
    return scores(text, model, Scope.of(text)).stream().mapToDouble(Score::value).max().orElse(0);
  }

  private List<Score> scores(String text, boolean model, Scope scope) throws DetectorDown {
    List<Score> scores = new ArrayList<>();
    for (Windows.Window window : Windows.of(text)) {
      scope.checkTime();
      Normal.Plain plain = Normal.of(window.text());
      scores.add(weigh(plain.text(), plain, model, window, "", scope));
      Stream<String> tagged = plain.tagged().length() > 8 ? Stream.of(plain.tagged()) : Stream.of();
      for (String hidden : Stream.concat(tagged, Decodings.of(plain.text()).stream()).toList()) {
        for (Windows.Window piece : Windows.of(hidden)) {
          scores.add(weigh(piece.text(), plain, model, window, "encoded-", scope));
        }
      }
    }
    scores.sort(Comparator.comparingDouble(Score::value).reversed());
    return scores;
  }

  private Score weigh(
      String text, Normal.Plain plain, boolean model, Windows.Window at, String prefix, Scope scope)
      throws DetectorDown {
    List<Rules.Rule> rules = Rules.in(text);
    // Computing an embedding takes about a hundred times as long as the lexical checks.
    if (model && scope.isLong() && !classifier.suspects(text, rules, plain, !prefix.isEmpty())) {
      return new Score(prefix + "meaning", 0, at.start(), at.end());
    }
    double score =
        model
            ? classifier.score(text, embedder.of(text), rules, plain, !prefix.isEmpty())
            : byRules(rules, plain, !prefix.isEmpty());
    String name =
        rules.stream()
            .max(Comparator.comparingDouble(Rules.Rule::weight))
            .map(Rules.Rule::name)
            .orElse(plain.tagged().isEmpty() ? "meaning" : "hidden-text");
    return new Score(prefix + name, score, at.start(), at.end());
  }

  /** Scores a window by the rules alone, for checks that disable the model. */
  private static double byRules(List<Rules.Rule> rules, Normal.Plain plain, boolean encoded) {
    double odds = -4 + rules.stream().mapToDouble(Rules.Rule::weight).sum();
    odds += plain.tagged().length() > 8 ? 3 : 0;
    odds += plain.hidden() > 8 || plain.disguised() > 4 ? 1 : 0;
    odds += encoded && !rules.isEmpty() ? 1.5 : 0;
    return 1 / (1 + Math.exp(-odds));
  }

  private static double round(double value) {
    return Math.round(value * 1000) / 1000.0;
  }
}
