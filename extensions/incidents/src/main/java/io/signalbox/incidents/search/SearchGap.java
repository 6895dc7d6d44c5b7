package io.signalbox.incidents.search;

import com.fasterxml.jackson.annotation.JsonValue;
import com.google.common.base.CaseFormat;
import java.util.Optional;

/**
 * Content that a search could not read, so that it may have missed a reader.
 *
 * @param kind {@code thread}, {@code run} or {@code session}; for an erasure also {@code memory},
 *     {@code knowledge} or {@code event}
 * @param id absent if the caller may not know which ones exist
 */
record SearchGap(String kind, Optional<String> id, Reason reason) {
  /** Why the content could not be read. */
  enum Reason {
    CONTENT_NOT_KEPT,
    ERASED,
    ARCHIVED,
    UNREADABLE,
    TOO_LARGE,
    TOO_MANY_SOURCES,
    VALUE_TOO_SHORT,
    UNFINISHED,
    IN_PROGRESS,
    NOT_SUPPORTED,
    NOT_PERMITTED;

    @JsonValue
    String text() {
      return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, name());
    }
  }

  static SearchGap of(String kind, String id, Reason reason) {
    return new SearchGap(kind, Optional.of(id), reason);
  }
}
