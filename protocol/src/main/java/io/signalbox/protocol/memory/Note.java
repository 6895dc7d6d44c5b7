package io.signalbox.protocol.memory;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import java.time.Instant;
import java.util.Optional;

/**
 * Something to be remembered, word for word.
 *
 * @param trust {@code trusted} where somebody trusted wrote all of it, else {@code untrusted}
 * @param episode what it is part of, such as a session; its neighbours there help to find it
 * @param about what it is a fact about; two about the same contradict each other
 * @param importance from 0 to 1, 0.5 being usual
 * @param source where it comes from: {@code run} and {@code number}, or {@code document}, {@code
 *     page} and {@code heading}
 */
public record Note(
    String text,
    String by,
    String trust,
    Instant at,
    Optional<String> episode,
    Optional<String> about,
    double importance,
    JsonNode source) {
  public static final String TRUSTED = "trusted";
  public static final String UNTRUSTED = "untrusted";
  public static final double USUAL = 0.5;

  /** Characters of a text. */
  public static final int LONGEST = 16_000;

  /** The source of what was said under the key {@code RUN-NUMBER}. */
  public static JsonNode from(RunId run, String key) {
    return Json.object()
        .put("run", run.id())
        .put("number", Long.parseLong(key.substring(key.lastIndexOf('-') + 1)));
  }
}
