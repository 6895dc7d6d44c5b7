package io.signalbox.agents.tool.mcp.stdio;

/** Thrown when a server's process has exited, which fails its pending requests. */
public final class McpProcessExitedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean sent;

  /**
   * Creates the exception with a description of the exit.
   *
   * @param sent whether the request may have reached the process before it exited
   */
  public McpProcessExitedException(String reason, boolean sent) {
    super(reason, null, false, false);
    this.sent = sent;
  }

  public boolean sent() {
    return sent;
  }
}
