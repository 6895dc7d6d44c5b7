package io.signalbox.agents.guardrail;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.guardrail.injection.DetectorUnavailableException;
import io.signalbox.agents.guardrail.pii.DetectorMatch;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/** Sends each text to an external classifier over HTTP. */
record JudgeDescriptor(JudgeDetector classifiers) implements DetectorDescriptor {
  @Override
  public String name() {
    return "judge";
  }

  @Override
  public Set<String> optionNames() {
    return Set.of("url", "timeout", "threshold", "credential");
  }

  @Override
  public void validate(JsonNode options, BiConsumer<String, String> errors) {
    DetectorOptionRules.checkThreshold(options, errors);
    if (!isHttpUrl(options.path("url").asText())) {
      errors.accept("url", "must be the http address of a classifier");
    }
    if (options.has("timeout") && !isValidTimeout(options.path("timeout").asText())) {
      errors.accept("timeout", "must be an ISO 8601 duration of at most a minute");
    }
  }

  @Override
  public List<DetectorMatch> detect(Input input) throws DetectorUnavailableException {
    return classifiers.find(input.source(), input.options(), input.stage(), input.text());
  }

  /** System prompts are trusted, and the model's earlier replies were inspected as output. */
  @Override
  public boolean inspectsOwnMessages() {
    return false;
  }

  private static boolean isHttpUrl(String text) {
    try {
      return text.matches("https?://\\S+") && new URI(text).getHost() != null;
    } catch (URISyntaxException _) {
      return false;
    }
  }

  private static boolean isValidTimeout(String text) {
    try {
      Duration timeout = Duration.parse(text);
      return timeout.isPositive() && timeout.compareTo(Duration.ofMinutes(1)) <= 0;
    } catch (DateTimeParseException _) {
      return false;
    }
  }
}
