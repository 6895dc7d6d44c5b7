package io.signalbox.protocol.mcp;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The ID of a run that serves an MCP request begins with the ID of the client's session. */
public final class McpRunIds {
  private static final Pattern ID = Pattern.compile("(mcp-[0-9a-f]{32})\\.[0-9]{1,18}");

  private McpRunIds() {}

  /** Returns the session that started the run, if any. */
  public static Optional<String> sessionOf(String run) {
    Matcher parts = ID.matcher(run);
    return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
  }
}
