package io.signalbox.protocol.recording;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How a replay answers model calls, and the tool calls that its recording lacks.
 *
 * @param model {@value #LIVE}, {@value #RECORDED}, or the model that replaces every other one
 * @param liveReads whether a reading tool is executed if nothing else answers its call
 * @param text {@value #REVIEW} if an effect whose free text differs gets the recorded result
 * @param exclude the values that are neither matched nor compared
 */
public record ReplayOptions(
    String model,
    List<StandIn> standIns,
    boolean liveReads,
    Optional<String> text,
    Optional<List<String>> exclude) {
  /** A judge or a person decides the texts that differ. */
  public static final String REVIEW = "review";

  /** Model calls go to the models that they name. */
  public static final String LIVE = ReplayMode.LIVE;

  /** Model calls are answered from the recording. */
  public static final String RECORDED = ReplayMode.RECORDED;

  private static final int MAX_STAND_INS = 200;
  private static final int MAX_EXCLUSIONS = 100;
  private static final Pattern EXCLUSION =
      Pattern.compile("(?=.{1,500}$)[\\w*][\\w*.:@-]*?(:/\\P{Cc}+)?");
  private static final Pattern MODEL =
      Pattern.compile("[\\x21-\\x7e]{1,128}/[\\x21-\\x7e]{1,128}|live|recorded");

  @JsonCreator
  public ReplayOptions {
    standIns = List.copyOf(standIns);
    exclude = exclude.filter(it -> !it.isEmpty()).map(List::copyOf);
  }

  /** Creates options that exclude nothing and ask for no review. */
  public ReplayOptions(String model, List<StandIn> standIns, boolean liveReads) {
    this(model, standIns, liveReads, Optional.empty(), Optional.empty());
  }

  public List<String> exclusions() {
    return exclude.orElse(List.of());
  }

  public boolean reviewsTexts() {
    return text.filter(REVIEW::equals).isPresent();
  }

  /** Reads the field {@code exclude}, whose entries are {@code TOOL:/PATH} or {@code TOOL}. */
  public static List<String> readExclusions(JsonFieldReader fields) {
    List<String> all = fields.texts("exclude");
    if (all.size() > MAX_EXCLUSIONS || !all.stream().allMatch(EXCLUSION.asMatchPredicate())) {
      fields.addError(
          "exclude",
          "must have at most %d entries such as send_mail:/body, *:/trace_id or final:answer"
              .formatted(MAX_EXCLUSIONS));
      return List.of();
    }
    return all;
  }

  /**
   * The answer to calls of a tool that the recording lacks. It has a result or an error.
   *
   * @param arguments if present, the values that a call's arguments must contain
   */
  public record StandIn(
      String tool,
      Optional<JsonNode> arguments,
      Optional<JsonNode> result,
      Optional<String> error) {}

  /** Reads the fields of the same names. */
  public static ReplayOptions read(JsonFieldReader fields) {
    List<JsonFieldReader> standIns = fields.list("standIns");
    if (standIns.size() > MAX_STAND_INS) {
      fields.addError("standIns", "may have at most " + MAX_STAND_INS + " entries");
    }
    return new ReplayOptions(
        fields
            .matching("model", MODEL, "must be live, recorded, PROVIDER/MODEL or route/NAME")
            .orElse(LIVE),
        standIns.stream().map(ReplayOptions::readStandIn).toList(),
        fields.flag("liveReads", false),
        fields.matching("text", Pattern.compile(REVIEW), "must be review"),
        Optional.of(readExclusions(fields)));
  }

  private static StandIn readStandIn(JsonFieldReader fields) {
    String tool = fields.requiredText("tool");
    var arguments = fields.object("arguments");
    var standIn = new StandIn(tool, arguments, fields.any("result"), fields.text("error"));
    if (standIn.result().isPresent() == standIn.error().isPresent()) {
      fields.addError("result", "or error is required, but not both");
    }
    return standIn;
  }
}
