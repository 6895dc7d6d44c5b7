package io.signalbox.http.mcp;

import io.signalbox.protocol.mcp.McpNames;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Maps tool names to names that every model accepts: at most 64 letters, digits, {@code _} and
 * {@code -}. The mapping does not depend on other tools, unless another tool already has the mapped
 * name. All methods are pure.
 */
public final class PlainNames {
  private static final int LONGEST = 64;
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_-]{1," + LONGEST + "}");
  private static final Pattern CUT = Pattern.compile(".*_[0-9a-f]{8}");
  private static final String WORKFLOW = "workflow_";

  private PlainNames() {}

  /**
   * Returns the name under which a tool is offered, such as {@code shop_weather} for {@code
   * shop.weather}. An ambiguous name gets a short hash suffix.
   *
   * @param taken whether a tool with the given name exists
   */
  public static String of(String name, Predicate<String> taken) {
    if (PLAIN.matcher(name).matches()) {
      return name;
    }
    String plain = name.replaceAll("[^A-Za-z0-9_-]", "_");
    boolean clear = plain.length() <= LONGEST && meant(plain).equals(name);
    return clear && !taken.test(plain) ? plain : digested(name);
  }

  /** Returns whether the name could be the encoding of another name. */
  public static boolean mayStand(String name) {
    return name.indexOf('_') > 0 && PLAIN.matcher(name).matches();
  }

  /** Decodes a name, assuming that no tool has this exact name and that it has no hash suffix. */
  public static String meant(String plain) {
    String first = plain.replaceFirst("_", ".");
    return plain.startsWith(WORKFLOW) ? first.replaceFirst("_", ".") : first;
  }

  /** Returns whether the name ends in what could be a hash suffix. */
  public static boolean mayBeDigested(String plain) {
    return CUT.matcher(plain).matches();
  }

  /** Returns the portable name with a hash suffix, which makes a collision unlikely. */
  public static String digested(String name) {
    String plain = name.replaceAll("[^A-Za-z0-9_-]", "_");
    String end = "_" + McpNames.digits(name);
    return plain.substring(0, Math.min(plain.length(), LONGEST - end.length())) + end;
  }
}
