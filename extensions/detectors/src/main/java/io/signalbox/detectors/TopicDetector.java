package io.signalbox.detectors;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.guardrail.DetectorEmbedder;
import io.signalbox.agents.guardrail.DetectorUnavailableException;
import io.signalbox.agents.guardrail.InspectionScope;
import io.signalbox.detectors.injection.TextWindows;
import io.signalbox.text.pii.DetectorMatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Detects a topic that a guardrail defines by examples. A text matches if its embedding is similar
 * to that of an example.
 */
public record TopicDetector(DetectorEmbedder embedder) {
  private static final double DEFAULT_THRESHOLD = 0.55;

  /** Returns why this installation cannot run the embedding model, with the remedy. */
  public Optional<String> whyModelUnavailable() {
    return embedder.whyUnavailable();
  }

  List<DetectorMatch> find(JsonNode options, String text, InspectionScope scope)
      throws DetectorUnavailableException {
    double threshold = options.path("threshold").asDouble(DEFAULT_THRESHOLD);
    List<float[]> examples = new ArrayList<>();
    for (JsonNode example : options.path("examples")) {
      examples.add(embedder.embed(example.asText()));
    }
    List<DetectorMatch> hits = new ArrayList<>();
    for (TextWindows.Window window : TextWindows.split(text)) {
      scope.checkDeadline();
      float[] vector = embedder.embed(window.text());
      double similarity = examples.stream().mapToDouble(it -> dot(it, vector)).max().orElse(0);
      if (similarity >= threshold) {
        hits.add(
            new DetectorMatch(
                "topic", "topic", window.start(), window.end(), Math.min(1, similarity)));
      }
    }
    return hits;
  }

  private static double dot(float[] a, float[] b) {
    double sum = 0;
    for (int i = 0; i < a.length; i++) {
      sum += a[i] * b[i];
    }
    return sum;
  }
}
