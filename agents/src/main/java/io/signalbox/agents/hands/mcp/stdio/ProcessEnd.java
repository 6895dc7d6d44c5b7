package io.signalbox.agents.hands.mcp.stdio;

/** Thrown when a server's process has exited, which fails its pending requests. */
public final class ProcessEnd extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean sent;

  /**
   * Creates the exception with a description of the exit.
   *
   * @param sent whether the request may have reached the process before it exited
   */
  public ProcessEnd(String how, boolean sent) {
    super(how, null, false, false);
    this.sent = sent;
  }

  public boolean sent() {
    return sent;
  }
}
