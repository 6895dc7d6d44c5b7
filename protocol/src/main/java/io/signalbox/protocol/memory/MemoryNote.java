package io.signalbox.protocol.memory;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import java.time.Instant;
import java.util.Optional;

/**
 * A text to be remembered verbatim.
 *
 * @param trust {@code trusted} if all of it comes from a trusted author, otherwise {@code
 *     untrusted}
 * @param episode the sequence that it belongs to, such as a session; neighbouring notes contribute
 *     to its search score
 * @param about the subject of the fact; two notes on the same subject contradict each other
 * @param importance from 0 to 1, by default 0.5
 * @param source its origin: {@code run} and {@code number}, or {@code document}, {@code page} and
 *     {@code heading}
 */
public record MemoryNote(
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
  public static final double DEFAULT_IMPORTANCE = 0.5;

  /** The maximum length of the text in characters. */
  public static final int MAX_TEXT_LENGTH = 16_000;

  /** Returns the source of the message with the key {@code RUN-NUMBER}. */
  public static JsonNode sourceOf(RunId run, String key) {
    return Json.object()
        .put("run", run.id())
        .put("number", Long.parseLong(key.substring(key.lastIndexOf('-') + 1)));
  }
}
