package io.signalbox.http.rest.access;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.catalog.CatalogResource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Converts a role to JSON, adding the permissions that its holders have implicitly and a notice
 * that explains them.
 */
final class RoleJson {
  private RoleJson() {}

  /** Converts a role, with a notice about its permissions that can never match. */
  static ObjectNode toJson(CatalogResource resource) {
    Role role = Json.MAPPER.convertValue(resource.body(), Role.class);
    List<String> sentences = PermissionActions.describeUnmatchable(role.grants());
    ObjectNode json = NamedResourceHandler.toJson(resource);
    return sentences.isEmpty() ? json : json.put("notice", String.join(" ", sentences));
  }

  /** Returns the role as people write it. The permissions are sorted, because they are a set. */
  static ObjectNode toSpec(ObjectNode response) {
    ObjectNode spec = response.deepCopy().retain("description", "members");
    ArrayNode permissions = spec.putArray("permissions");
    response
        .path("grants")
        .valueStream()
        .map(it -> new Grant(it.path("namespace").asText(), it.path("permission").asText()))
        .sorted(Comparator.comparing(Grant::namespace).thenComparing(Grant::permission))
        .forEach(
            it -> {
              if (it.namespace().equals("*")) {
                permissions.add(it.permission());
              } else {
                permissions
                    .addObject()
                    .put("namespace", it.namespace())
                    .put("permission", it.permission());
              }
            });
    return spec;
  }

  static ObjectNode toJson(CatalogResource resource, TenantRoles roles) {
    ObjectNode json = NamedResourceHandler.toJson(resource);
    Set<String> holder = Set.of(resource.name());
    json.set("implied", Json.tree(roles.impliedGrants(holder)));
    json.put("memberDefault", roles.appliesMemberDefault(holder));
    List<String> sentences = new ArrayList<>();
    Optional.ofNullable(roles.roles().get(resource.name()))
        .ifPresent(it -> sentences.addAll(PermissionActions.describeUnmatchable(it.grants())));
    if (roles.restricts(holder)) {
      sentences.add(
          roles.roles().containsKey(Role.MEMBER)
              ? "Holders of this role also have the permissions of the role member, as all callers"
                  + " do."
              : "Holders of this role may do nothing else. To allow more, also give them the role"
                  + " member, or define a role named member with the permissions that all callers"
                  + " have.");
    }
    return sentences.isEmpty() ? json : json.put("notice", String.join(" ", sentences));
  }
}
