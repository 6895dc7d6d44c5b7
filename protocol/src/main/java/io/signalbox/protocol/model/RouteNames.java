package io.signalbox.protocol.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The names of model routes. A name with {@code *} is a pattern, and a caller always uses one of
 * the names that it matches. All methods are pure.
 */
public final class RouteNames {
  /** A name is also a path, so none of its segments may be empty, {@code .} or {@code ..}. */
  public static final Pattern PATTERN =
      Pattern.compile(
          "(?=[A-Za-z0-9._:@+*/-]{1,128}$)(?!route/|agent:|.*\\*.*\\*|(.*/)?\\.{0,2}(/|$)).+");

  public static final String RULE =
      "must be 1 to 128 characters of A-Z, a-z, 0-9 and . _ - / : @ + with at most one *, and must not"
          + " begin with route/ or agent: or have an empty segment";

  private static final Pattern ALIAS_CHARACTER = Pattern.compile("[^A-Za-z0-9._:@+*/-]");

  private static final Comparator<String> PRECEDENCE =
      Comparator.comparingInt(String::length)
          .thenComparingInt(it -> it.indexOf('*'))
          .thenComparing(Comparator.naturalOrder());

  private RouteNames() {}

  /** Returns whether a name has a character that only a route's alias can have. */
  public static boolean isAlias(String name) {
    return ALIAS_CHARACTER.matcher(name).find();
  }

  /** Returns the name of the route with this alias. Of several, the first by name counts. */
  public static Optional<String> findByAlias(Collection<ModelRoute> routes, String alias) {
    var matching = routes.stream().filter(it -> it.alias().equals(Optional.of(alias)));
    return matching.map(ModelRoute::name).min(Comparator.naturalOrder());
  }

  public static boolean isPattern(String name) {
    return name.indexOf('*') >= 0;
  }

  /**
   * Returns the route that serves a name: the one with exactly this name, or else the longest
   * pattern that matches it. No route serves a pattern, an agent or a name that begins with {@code
   * route/}.
   */
  public static Optional<String> find(Set<String> routes, String name) {
    if (isPattern(name) || name.startsWith(ModelRoute.PREFIX) || name.startsWith("agent:")) {
      return Optional.empty();
    }
    if (routes.contains(name)) {
      return Optional.of(name);
    }
    // Every call comes here several times, and a loop allocates nothing.
    String best = null;
    for (String it : routes) {
      if (match(it, name).isPresent() && (best == null || PRECEDENCE.compare(it, best) > 0)) {
        best = it;
      }
    }
    return Optional.ofNullable(best);
  }

  /** Returns the text, which is never empty, that the {@code *} of a pattern matches in a name. */
  public static Optional<String> match(String pattern, String name) {
    int star = pattern.indexOf('*');
    int end = name.length() - (pattern.length() - star - 1);
    return star >= 0
            && end > star
            && name.regionMatches(0, pattern, 0, star)
            && name.regionMatches(end, pattern, star + 1, name.length() - end)
        ? Optional.of(name.substring(star, end))
        : Optional.empty();
  }

  /**
   * Returns the name under which a permission can cover a call besides the name that the caller
   * wrote. A permission for {@code provider/model} is meant for a route that serves this name, so
   * it does not let a bare name reach the provider past that route.
   */
  public static String forPermission(Set<String> routes, String requested, String qualified) {
    return find(routes, qualified).isPresent() ? requested : qualified;
  }

  /**
   * Returns a name that a caller wrote as {@code NAME} or {@code route/NAME} without the prefix.
   */
  public static String withoutPrefix(String name) {
    return name.startsWith(ModelRoute.PREFIX) ? name.substring(ModelRoute.PREFIX.length()) : name;
  }
}
