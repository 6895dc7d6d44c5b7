package io.signalbox.http.rest.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.PermissionKinds;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Parses permissions. A string applies to every namespace, and an object names one namespace. */
final class PermissionParser {
  private static final Pattern PERMISSION = Pattern.compile("[A-Za-z0-9._:*@/+=~-]{1,300}");
  private static final Pattern NAMESPACE = Pattern.compile("[A-Za-z0-9*][A-Za-z0-9.*-]{0,127}");
  private static final int MAX_PERMISSIONS = 500;

  /** Responses also have {@code particular}, which is derived and is ignored here. */
  private static final Set<String> FIELDS = Set.of("namespace", "permission", "particular");

  static Set<Grant> parse(JsonFieldReader fields, String name, PermissionKinds kinds) {
    Set<Grant> grants = new HashSet<>();
    Optional<JsonNode> list = fields.any(name);
    if (list.filter(JsonNode::isArray).isEmpty() || list.get().size() > MAX_PERMISSIONS) {
      fields.addError(name, "must be an array of at most " + MAX_PERMISSIONS + " permissions");
      return grants;
    }
    for (JsonNode entry : list.get()) {
      String permission = entry.isTextual() ? entry.textValue() : entry.path("permission").asText();
      String namespace = namespaceOf(entry);
      // A misspelled field "namespace" would otherwise grant the permission in every namespace.
      boolean hasOtherFields =
          entry.isArray()
              || !entry.propertyStream().map(Map.Entry::getKey).allMatch(FIELDS::contains);
      if (hasOtherFields || !PERMISSION.matcher(permission).matches() || !isNamespace(namespace)) {
        fields.addError(
            name,
            "must hold permissions such as \"run:start\" or {namespace: billing, permission:"
                + " run:*}");
        return grants;
      }
      if (!kinds.contains(permission)) {
        var suggestion = kinds.suggest(permission).map(it -> "did you mean '" + it + "'?");
        String advice = suggestion.orElseGet(() -> "the kinds are " + new TreeSet<>(kinds.names()));
        fields.addError(
            name,
            "holds '%s', but there are no permissions of the kind '%s'; %s"
                .formatted(permission, PermissionKinds.kindOf(permission), advice));
      }
      grants.add(new Grant(namespace, permission));
    }
    return grants;
  }

  static JsonNode toJson(Grant grant) {
    return Json.object().put("namespace", grant.namespace()).put("permission", grant.permission());
  }

  /** Returns the namespace of a permission or a binding. A null does not mean every namespace. */
  static String namespaceOf(JsonNode entry) {
    return entry.has("namespace") ? entry.get("namespace").asText("") : "*";
  }

  static boolean isNamespace(String text) {
    return NAMESPACE.matcher(text).matches();
  }
}
