package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.StyledText;

/** How a command that compares a replay ends. */
enum ReplayResult {
  PASSED,
  FAILED,
  UNDECIDED;

  /** Returns the result. A gateway of an earlier version gives no verdict, which never passes. */
  static ReplayResult of(JsonNode comparison, boolean usesVerdict) {
    if (!usesVerdict) {
      return comparison.path("same").booleanValue() ? PASSED : FAILED;
    }
    return switch (comparison.path("verdict").asText()) {
      case "same" -> PASSED;
      case "undecided" -> UNDECIDED;
      default -> FAILED;
    };
  }

  int exitCode() {
    return switch (this) {
      case PASSED -> 0;
      case FAILED -> 1;
      case UNDECIDED -> 4;
    };
  }

  StyledText label() {
    return (this == PASSED ? AnsiStyle.GREEN : this == FAILED ? AnsiStyle.RED : AnsiStyle.YELLOW)
        .apply(name());
  }
}
