package io.signalbox.engine.run.interpreter.decision;

/** The output of a task or a workflow does not match its declared schema. */
final class OutputSchemaException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  OutputSchemaException(String message) {
    super(message);
  }
}
