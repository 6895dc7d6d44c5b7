package io.signalbox.runtime.view;

/**
 * Thrown when the journal is inconsistent. The views stop at that point instead of showing wrong
 * data.
 */
final class ViewConsistencyException extends RuntimeException {
  ViewConsistencyException(String message) {
    super(message);
  }

  ViewConsistencyException(String message, Throwable cause) {
    super(message, cause);
  }
}
