package io.signalbox.protocol.access;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The kinds of permission that exist. The kind is the first word of a permission, after {@code
 * admin:} if it has that prefix.
 */
public record PermissionKinds(Set<String> names) {
  /** The kinds that Signalbox's own routes and checks use. */
  public static final PermissionKinds BUILT_IN =
      new PermissionKinds(
          Set.of(
              ("act-for action affected-run agent approval audit blob budget change channel cluster"
                      + " connection connector dead-letter event freeze grant guardrail hook incident key mailboxe mcp mcp-server"
                      + " memory metric model model-call model-route"
                      + " openapi-service people policy price-list provider provider-tool"
                      + " reservation revocation role run schedule scim searche secret suite summary taint-rule team thread tool"
                      + " toolset usage workflow")
                  .split(" ")));

  public PermissionKinds {
    names = Set.copyOf(names);
  }

  /** Returns these kinds and the given ones. */
  public PermissionKinds plus(Collection<String> others) {
    return new PermissionKinds(
        Stream.concat(names.stream(), others.stream()).collect(Collectors.toSet()));
  }

  /** Returns the kind of a permission. */
  public static String kindOf(String permission) {
    String[] words = permission.split(":", 3);
    return words.length > 1 && words[0].equals("admin") ? words[1] : words[0];
  }

  /** Returns whether the permission's kind, which may be a pattern, matches one that exists. */
  public boolean contains(String permission) {
    String kind = kindOf(permission);
    return names.contains(kind)
        || (kind.contains("*") && names.stream().anyMatch(it -> GlobPattern.matches(kind, it)));
  }

  /** Returns the permission with the most similar kind in place of its own, if there is one. */
  public Optional<String> suggest(String permission) {
    String kind = kindOf(permission);
    int start = permission.startsWith("admin:") ? "admin:".length() : 0;
    return SimilarNames.closest(kind, plus(Set.of("admin")).names, 2)
        .filter(it -> !it.equals(kind))
        .map(
            it ->
                permission.substring(0, start) + it + permission.substring(start + kind.length()));
  }
}
