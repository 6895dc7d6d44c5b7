package io.signalbox.protocol.mcp;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The ID of a run that serves an MCP request begins with the ID of the client's session. */
public final class McpRunIds {
  private static final Pattern ID = Pattern.compile("(mcp-[0-9a-f]{32})\\.[0-9]{1,18}");

  /** Begins the ID of the session that serves a single stateless request. */
  public static final String STATELESS = "mcp-00000000";

  private McpRunIds() {}

  /**
   * Returns the prefix that the runs of one client's session share, which is empty for any other
   * run. Stateless clients cannot be told apart, so their requests count as one session.
   */
  public static String sessionPrefix(String run) {
    return sessionOf(run).map(it -> it.startsWith(STATELESS) ? STATELESS : it).orElse("");
  }

  /** Returns whether two runs of one conversation serve the same session, or both serve none. */
  public static boolean isSameSession(String run, String other) {
    return sessionPrefix(run).equals(sessionPrefix(other));
  }

  /** Returns the session that started the run, if any. */
  public static Optional<String> sessionOf(String run) {
    Matcher parts = ID.matcher(run);
    return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
  }
}
