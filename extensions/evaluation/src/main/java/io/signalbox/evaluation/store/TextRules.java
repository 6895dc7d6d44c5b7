package io.signalbox.evaluation.store;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How a suite compares the texts of a trial with the recorded ones.
 *
 * @param text {@code review} if a text that differs needs a decision, and else {@code unchecked}
 * @param judge the model that is asked about each such text
 * @param exclude the values that are not compared
 */
public record TextRules(String text, Optional<String> judge, List<String> exclude) {
  private static final String UNCHECKED = "unchecked";

  /** The rules of a suite that chooses nothing. */
  public static final TextRules NONE = new TextRules(UNCHECKED, Optional.empty(), List.of());

  private static final Pattern MODEL = Pattern.compile("[\\x21-\\x7e]{0,257}");

  public TextRules {
    exclude = List.copyOf(exclude);
  }

  static TextRules fromJson(JsonNode stored) {
    return NONE.edited(JsonFieldReader.of(stored));
  }

  /** Reads the field {@code judge}. An empty text names no model. */
  public static Optional<String> readJudge(JsonFieldReader fields) {
    return fields
        .matching("judge", MODEL, "must name a model or a route, such as route/judge")
        .filter(it -> !it.isEmpty());
  }

  /**
   * Returns a copy with the fields that the reader has. The others stay, so that a client that does
   * not know them cannot end a review.
   */
  public TextRules edited(JsonFieldReader fields) {
    boolean isGiven = fields.text("text").isPresent();
    String mode = isGiven ? fields.choice("text", List.of(ReplayOptions.REVIEW, UNCHECKED)) : text;
    boolean isReview = mode.equals(ReplayOptions.REVIEW);
    Optional<String> named = readJudge(fields);
    if (named.isPresent() && !isReview) {
      fields.addError("judge", "needs text: review");
    }
    return new TextRules(
        mode,
        fields.any("judge").isPresent() ? named : judge.filter(_ -> isReview),
        fields.any("exclude").isPresent() ? ReplayOptions.readExclusions(fields) : exclude);
  }

  /** Reports the fields of a replay's options that only a suite can set. */
  public static void refuse(JsonFieldReader fields) {
    Stream.of("text", "exclude", "judge")
        .filter(it -> fields.any(it).isPresent())
        .forEach(
            it -> fields.addError(it, "is a field of the suite; set it with PUT /v1/suites/NAME"));
  }

  @JsonIgnore
  public boolean isReview() {
    return text.equals(ReplayOptions.REVIEW);
  }

  /** Returns the fields that differ from {@link #NONE}. */
  public ObjectNode toJson() {
    ObjectNode json = Json.object();
    if (isReview()) {
      json.put("text", text);
    }
    judge.ifPresent(it -> json.put("judge", it));
    return exclude.isEmpty() ? json : json.set("exclude", Json.tree(exclude));
  }
}
