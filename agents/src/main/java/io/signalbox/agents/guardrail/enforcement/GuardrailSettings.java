package io.signalbox.agents.guardrail.enforcement;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Guardrail settings, read at startup.
 *
 * @param maxCharacters the maximum number of characters inspected in one piece of content
 * @param scanTimeout the time limit for inspecting one piece of content
 * @param requestTimeout the timeout for the pseudonym store
 * @param credentials the credentials sent to external judges, by name
 * @param skippedMediaTypes the starts of the media types of binary files that pass unread
 */
public record GuardrailSettings(
    int maxCharacters,
    Duration scanTimeout,
    Duration requestTimeout,
    Map<String, String> credentials,
    List<String> skippedMediaTypes) {
  public GuardrailSettings {
    credentials = Map.copyOf(credentials);
    skippedMediaTypes = List.copyOf(skippedMediaTypes);
    checkArgument(maxCharacters >= 1, "The setting max-characters must be at least 1.");
    checkArgument(
        requestTimeout.isPositive() && scanTimeout.isPositive(),
        "The settings request-timeout and scan-timeout must be positive durations.");
  }
}
