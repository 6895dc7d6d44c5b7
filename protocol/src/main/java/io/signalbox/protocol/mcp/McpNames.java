package io.signalbox.protocol.mcp;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Pattern;

/** Maps the tools of an MCP server to gateway tool names. The mapping is pure and deterministic. */
public final class McpNames {
  private static final int LONGEST = 128;
  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0," + (LONGEST - 1) + "}");

  /** The tools that the gateway adds to every server. */
  private static final Set<String> OWN = Set.of("read-resource", "get-prompt");

  private McpNames() {}

  /**
   * Returns the server's prefix plus the tool's name. If that is invalid or reserved, returns a
   * sanitized name with a short digest.
   */
  public static String of(McpServer server, String tool) {
    String name = server.prefix() + tool;
    boolean taken = OWN.stream().anyMatch(it -> name.equals(server.name() + "." + it));
    return NAME.matcher(name).matches() && !taken ? name : like(name);
  }

  private static String like(String name) {
    String plain = name.replaceAll("[^A-Za-z0-9._-]", "_").replaceFirst("^[._-]+", "");
    String end = "-" + digits(name);
    return plain.substring(0, Math.min(plain.length(), LONGEST - end.length()))
        + (plain.isEmpty() ? end.substring(1) : end);
  }

  /** Returns eight hexadecimal digits of the name's digest. */
  public static String digits(String name) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest, 0, 4);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this Java runtime.", e);
    }
  }
}
