package io.signalbox.evaluation;

import io.signalbox.evaluation.suite.SuiteCheck;
import java.util.Optional;

/**
 * The result of one check in one trial.
 *
 * @param opinionOf the model whose opinion the result is
 */
record CheckResult(
    String type, String name, boolean passed, String detail, Optional<String> opinionOf) {
  private static final int MAX_DETAIL_LENGTH = 2_000;

  CheckResult {
    detail = shorten(detail);
  }

  static CheckResult of(SuiteCheck check, boolean passed, String detail) {
    return new CheckResult(check.type(), check.name(), passed, detail, Optional.empty());
  }

  static String shorten(String text) {
    return text.codePointCount(0, text.length()) <= MAX_DETAIL_LENGTH
        ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_DETAIL_LENGTH)) + "...";
  }
}
