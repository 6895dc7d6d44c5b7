package io.signalbox.agents.tool.mcp.wire;

/** Thrown when no response can arrive, because a server's process or stream has ended. */
public final class McpConnectionLostException extends RuntimeException {
  private final boolean sent;

  /**
   * Creates the exception with a description of the loss.
   *
   * @param sent whether the request may have reached the server
   */
  public McpConnectionLostException(String reason, boolean sent) {
    super(reason, null, false, false);
    this.sent = sent;
  }

  public boolean sent() {
    return sent;
  }
}
