package io.signalbox.http.rest.access;

import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.PermissionKinds;
import io.signalbox.protocol.access.SimilarNames;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds permissions of a known kind that can never match, because their action does not exist. */
public final class PermissionActions {
  private static final int MAX_REPORTED = 10;

  /** The actions of {@code KIND:ACTION} other than {@code read} and {@code write}. */
  private static final Map<String, String> ACTIONS =
      Map.ofEntries(
          Map.entry("action", "correct"),
          Map.entry("affected-run", "dismiss"),
          Map.entry("approval", "decide claim delegations"),
          Map.entry("audit", "erasures keys"),
          Map.entry("cluster", "drain finalize retention"),
          Map.entry("dead-letter", "resend"),
          Map.entry("incident", "search"),
          Map.entry("key", "rotate"),
          Map.entry("mcp-server", "accept"),
          Map.entry("policy", "replay simulate"),
          Map.entry("provider", "test"),
          Map.entry("run", "start cancel fork migrate resolve resume retry say suspend"),
          Map.entry("suite", "evaluate export"),
          Map.entry("workflow", "check try"));

  /** The actions of {@code KIND:NAME:ACTION}, with the most common one first. */
  private static final Map<String, List<String>> NAMED_ACTIONS =
      Map.of(
          "agent",
          List.of("message", "steer"),
          "memory",
          List.of("read", "write"),
          "model",
          List.of("call"),
          "provider-tool",
          List.of("use"),
          "secret",
          List.of("use"),
          "tool",
          List.of("call"));

  private PermissionActions() {}

  /** Returns a sentence for each of the first grants that can never match. */
  public static List<String> describeUnmatchable(Collection<Grant> grants) {
    Stream<String> permissions = grants.stream().map(Grant::permission);
    Stream<String> notices = permissions.distinct().sorted().flatMap(it -> describe(it).stream());
    return notices.limit(MAX_REPORTED).toList();
  }

  /** Explains why the permission can never match. One that ends in a pattern is not judged. */
  public static Optional<String> describe(String permission) {
    String kind = PermissionKinds.kindOf(permission);
    String[] words = permission.replaceFirst("^admin:", "").split(":", -1);
    String action = words[words.length - 1];
    boolean isBuiltIn = PermissionKinds.BUILT_IN.names().contains(kind);
    if (!isBuiltIn || kind.equals("act-for") || action.contains("*")) {
      return Optional.empty();
    }
    if (permission.startsWith("secret:")) {
      return Optional.of(describe(permission, "admin:" + permission));
    }
    List<String> named = NAMED_ACTIONS.getOrDefault(kind, List.of());
    List<String> plain =
        Stream.of(("read write " + ACTIONS.getOrDefault(kind, "")).split(" ")).toList();
    List<String> actions = words.length > 2 ? named : plain;
    if (words.length > 1 && actions.contains(action)) {
      return Optional.empty();
    }
    String prefix = permission.substring(0, permission.length() - action.length());
    String start = permission.substring(0, permission.indexOf(kind) + kind.length());
    String suggestion;
    if (words.length == 1) {
      suggestion = start + ":*";
    } else if (words.length == 2 && named.contains(action)) {
      suggestion = prefix + "*:" + action;
    } else if (words.length > 2 && named.isEmpty()) {
      suggestion = start + ":" + SimilarNames.closest(action, plain, 2).orElse("*");
    } else {
      suggestion =
          SimilarNames.closest(action, Set.copyOf(actions), 2)
              .map(it -> prefix + it)
              .orElseGet(
                  () -> named.isEmpty() ? start + ":*" : permission + ":" + named.getFirst());
    }
    return Optional.of(describe(permission, suggestion));
  }

  private static String describe(String permission, String suggestion) {
    return "The permission '%s' can never match, so it grants nothing. Did you mean '%s'?"
        .formatted(permission, suggestion);
  }
}
