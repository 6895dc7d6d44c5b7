package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;

/** Converts retention times between the API's form and that of the command line. */
public final class RetentionTimes {
  private RetentionTimes() {}

  /** Only days are abbreviated, because 6m could mean minutes or months. */
  public static String parse(String time) throws CliException {
    if (!time.matches("\\d+d|forever|P.+")) {
      throw CliException.local(
          "\"" + time + "\" is not a retention time.",
          "Give days such as 90d, an ISO 8601 duration such as PT12H, or forever.");
    }
    return time.replaceFirst("^(\\d+)d$", "P$1D");
  }

  /** Returns the words that follow "kept". */
  public static String describe(JsonNode keep) {
    return switch (keep.asText()) {
      case "forever" -> "forever";
      case "P1D" -> "for 1 day";
      default -> "for " + keep.asText().replaceFirst("^P(\\d+)D$", "$1 days");
    };
  }
}
