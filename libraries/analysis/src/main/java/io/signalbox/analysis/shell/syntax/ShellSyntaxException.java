package io.signalbox.analysis.shell.syntax;

/** A script that is malformed or exceeds a limit. The message is a complete sentence. */
public final class ShellSyntaxException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ShellSyntaxException(String reason) {
    super(reason, null, false, false);
  }
}
