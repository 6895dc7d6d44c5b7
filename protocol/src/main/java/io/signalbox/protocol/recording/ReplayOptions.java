package io.signalbox.protocol.recording;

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
 */
public record ReplayOptions(String model, List<StandIn> standIns, boolean liveReads) {
  /** Model calls go to the models that they name. */
  public static final String LIVE = ReplayMode.LIVE;

  /** Model calls are answered from the recording. */
  public static final String RECORDED = ReplayMode.RECORDED;

  private static final int MAX_STAND_INS = 200;
  private static final Pattern MODEL =
      Pattern.compile("[\\x21-\\x7e]{1,128}/[\\x21-\\x7e]{1,128}|live|recorded");

  public ReplayOptions {
    standIns = List.copyOf(standIns);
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

  /** Reads the fields {@code model}, {@code standIns} and {@code liveReads}. */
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
        fields.flag("liveReads", false));
  }

  private static StandIn readStandIn(JsonFieldReader fields) {
    StandIn standIn =
        new StandIn(
            fields.requiredText("tool"),
            fields.object("arguments"),
            fields.any("result"),
            fields.text("error"));
    if (standIn.result().isPresent() == standIn.error().isPresent()) {
      fields.addError("result", "or error is required, but not both");
    }
    return standIn;
  }
}
