package io.signalbox.runtime.view;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import java.util.List;

/** Thrown when the parameters of a query are invalid. */
final class InvalidQueryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient ValidationError error;

  private InvalidQueryException(ValidationError error) {
    super(error.pointer() + " " + error.message());
    this.error = error;
  }

  static InvalidQueryException of(String pointer, String message) {
    return new InvalidQueryException(new ValidationError(pointer, message));
  }

  Refusal refusal() {
    return new Refusal.Invalid("The list query is invalid.", List.of(error));
  }
}
