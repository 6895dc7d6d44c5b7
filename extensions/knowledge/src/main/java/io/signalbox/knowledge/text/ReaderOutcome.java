package io.signalbox.knowledge.text;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import java.util.Optional;

/** The answer of the reader process: a document, or the code and the detail of a refusal. */
public record ReaderOutcome(
    Optional<ExtractedDocument> document, Optional<String> code, String detail) {
  /** Returns the document, or throws the refusal. */
  public ExtractedDocument orElseThrow() {
    return document.orElseThrow(
        () ->
            code.equals(ErrorCode.LIMIT_EXCEEDED.asField())
                ? RefusalException.invalid(detail).withCode(ErrorCode.LIMIT_EXCEEDED)
                : RefusalException.invalid(detail));
  }
}
