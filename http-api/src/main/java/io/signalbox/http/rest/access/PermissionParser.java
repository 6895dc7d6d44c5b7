package io.signalbox.http.rest.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses permissions. A string applies to every namespace, and an object names one namespace. */
final class PermissionParser {
  private static final Pattern PERMISSION = Pattern.compile("[A-Za-z0-9._:*@/+=~-]{1,300}");
  private static final Pattern NAMESPACE = Pattern.compile("[A-Za-z0-9*][A-Za-z0-9.*-]{0,127}");
  private static final int MAX_PERMISSIONS = 500;

  private PermissionParser() {}

  static Set<Grant> parse(JsonFieldReader fields, String name) {
    Set<Grant> grants = new HashSet<>();
    Optional<JsonNode> list = fields.any(name);
    if (list.filter(JsonNode::isArray).isEmpty() || list.get().size() > MAX_PERMISSIONS) {
      fields.addError(name, "must be an array of at most " + MAX_PERMISSIONS + " permissions");
      return grants;
    }
    for (JsonNode entry : list.get()) {
      String permission = entry.isTextual() ? entry.textValue() : entry.path("permission").asText();
      String namespace = entry.isTextual() ? "*" : entry.path("namespace").asText("*");
      if (!PERMISSION.matcher(permission).matches() || !NAMESPACE.matcher(namespace).matches()) {
        fields.addError(
            name,
            "must hold permissions such as \"run:start\" or {namespace: billing, permission:"
                + " run:*}");
        return grants;
      }
      grants.add(new Grant(namespace, permission));
    }
    return grants;
  }
}
