package io.signalbox.protocol.access;

import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which models a principal may call, and which tools it may run at their providers. */
public final class ModelPermissions {
  private static final Pattern NAMED_MODEL = Pattern.compile("model:([^*]+):(?:call|\\*)");

  private static final Pattern ANY_ACTION = Pattern.compile("^(model:.+):\\*$");

  private ModelPermissions() {}

  /** Returns the permission to call the named model or route. */
  public static String permission(String model) {
    return "model:" + model + ":call";
  }

  /**
   * Returns whether the rights allow a call, under the name that the caller wrote or under the name
   * that it resolves to. A permission for a bare name does not cover a qualified name, because the
   * bare name may be that of a route. A route's pattern is never part of the check.
   *
   * @param qualifiedName {@code route/NAME} if a route serves the requested name, and otherwise
   *     {@code provider/model}
   */
  public static boolean allows(Permissions rights, String requestedName, String qualifiedName) {
    boolean hasColon = qualifiedName.startsWith("route/") && qualifiedName.indexOf(':') >= 0;
    return (hasColon ? withCallAction(rights) : rights)
        .allowsAnyOf(List.of(permission(requestedName), permission(qualifiedName)));
  }

  /**
   * {@code model:fast:*} grants every action on {@code fast}, and not the route {@code fast:pro}.
   */
  private static Permissions withCallAction(Permissions rights) {
    UnaryOperator<Grant> toCall =
        it ->
            new Grant(it.namespace(), ANY_ACTION.matcher(it.permission()).replaceFirst("$1:call"));
    return new Permissions(
        rights.sets().stream()
            .map(set -> set.stream().map(toCall).collect(Collectors.toSet()))
            .toList());
  }

  /** Returns the models that a grant names without a pattern. Another set may still deny them. */
  public static Stream<String> namedModels(Permissions rights) {
    return rights.sets().stream()
        .flatMap(Set::stream)
        .map(grant -> NAMED_MODEL.matcher(grant.permission()))
        .filter(Matcher::matches)
        .map(it -> it.group(1));
  }

  /** Returns the permission to use a tool of this type that runs at the model's provider. */
  public static String providerToolPermission(String type) {
    return Grant.PROVIDER_TOOL + type + ":use";
  }

  /** Returns whether the rights allow a tool of this type that runs at the model's provider. */
  public static boolean allowsProviderTool(Permissions rights, String type) {
    return rights.allowsInAnyNamespace(providerToolPermission(type));
  }
}
