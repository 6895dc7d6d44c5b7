package io.signalbox.protocol.mcp;

import io.signalbox.protocol.Sha256;
import java.util.Set;
import java.util.regex.Pattern;

/** Maps the tools of an MCP server to gateway tool names. The mapping is pure and deterministic. */
public final class McpToolNames {
  private static final int MAX_LENGTH = 128;
  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0," + (MAX_LENGTH - 1) + "}");

  /** The tools that the gateway adds to every server. */
  private static final Set<String> RESERVED = Set.of("read-resource", "get-prompt");

  private McpToolNames() {}

  /**
   * Returns the server's prefix plus the tool's name. If that is invalid or reserved, returns a
   * sanitized name with a short digest.
   */
  public static String of(McpServerDefinition server, String tool) {
    String name = server.prefix() + tool;
    boolean reserved = RESERVED.stream().anyMatch(it -> name.equals(server.name() + "." + it));
    return NAME.matcher(name).matches() && !reserved ? name : sanitize(name);
  }

  private static String sanitize(String name) {
    String sanitized = name.replaceAll("[^A-Za-z0-9._-]", "_").replaceFirst("^[._-]+", "");
    String suffix = "-" + shortDigest(name);
    return sanitized.substring(0, Math.min(sanitized.length(), MAX_LENGTH - suffix.length()))
        + (sanitized.isEmpty() ? suffix.substring(1) : suffix);
  }

  /** Returns eight hexadecimal digits of the name's digest. */
  public static String shortDigest(String name) {
    return Sha256.hex(name).substring(0, 8);
  }
}
