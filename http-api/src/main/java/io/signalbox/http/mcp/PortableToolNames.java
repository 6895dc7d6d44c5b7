package io.signalbox.http.mcp;

import io.signalbox.protocol.mcp.McpToolNames;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Maps tool names to names that every model accepts: at most 64 letters, digits, {@code _} and
 * {@code -}. The mapping does not depend on other tools, unless another tool already has the mapped
 * name. All methods are pure.
 */
public final class PortableToolNames {
  private static final int MAX_LENGTH = 64;
  private static final Pattern PORTABLE = Pattern.compile("[A-Za-z0-9_-]{1," + MAX_LENGTH + "}");
  private static final Pattern HASH_SUFFIXED = Pattern.compile(".*_[0-9a-f]{8}");
  private static final String WORKFLOW = "workflow_";

  private PortableToolNames() {}

  /**
   * Returns the name under which a tool is offered, such as {@code shop_weather} for {@code
   * shop.weather}. An ambiguous name gets a short hash suffix.
   *
   * @param isTaken whether a tool with the given name exists
   */
  public static String encode(String name, Predicate<String> isTaken) {
    if (PORTABLE.matcher(name).matches()) {
      return name;
    }
    String portable = name.replaceAll("[^A-Za-z0-9_-]", "_");
    boolean reversible = portable.length() <= MAX_LENGTH && decode(portable).equals(name);
    return reversible && !isTaken.test(portable) ? portable : withHashSuffix(name);
  }

  /** Returns whether the name could be the encoding of another name. */
  public static boolean mayBeEncoded(String name) {
    return name.indexOf('_') > 0 && PORTABLE.matcher(name).matches();
  }

  /** Decodes a name, assuming that no tool has this exact name and that it has no hash suffix. */
  public static String decode(String portable) {
    String first = portable.replaceFirst("_", ".");
    return portable.startsWith(WORKFLOW) ? first.replaceFirst("_", ".") : first;
  }

  /** Returns whether the name ends in what could be a hash suffix. */
  public static boolean mayHaveHashSuffix(String portable) {
    return HASH_SUFFIXED.matcher(portable).matches();
  }

  /** Returns the portable name with a hash suffix, which makes a collision unlikely. */
  public static String withHashSuffix(String name) {
    String portable = name.replaceAll("[^A-Za-z0-9_-]", "_");
    String suffix = "_" + McpToolNames.shortDigest(name);
    return portable.substring(0, Math.min(portable.length(), MAX_LENGTH - suffix.length()))
        + suffix;
  }
}
