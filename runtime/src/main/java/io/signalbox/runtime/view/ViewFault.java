package io.signalbox.runtime.view;

/**
 * Thrown when the journal is inconsistent. The views stop at that point instead of showing wrong
 * data.
 */
final class ViewFault extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ViewFault(String what) {
    super(what);
  }

  ViewFault(String what, Throwable cause) {
    super(what, cause);
  }
}
