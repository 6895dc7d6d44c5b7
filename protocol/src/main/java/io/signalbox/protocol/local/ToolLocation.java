package io.signalbox.protocol.local;

/** Where a tool that a client offers to its model is executed, as far as its name shows. */
public enum ToolLocation {
  /** The client executes it. */
  CLIENT,
  /** Another team merely shares a tool of this name, so the rules for both locations apply. */
  EITHER,
  /** The call is expected at the job's MCP endpoint, which decides it. */
  GATEWAY
}
