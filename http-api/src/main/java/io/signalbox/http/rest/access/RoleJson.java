package io.signalbox.http.rest.access;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.catalog.CatalogResource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts a role to JSON, adding the permissions that its holders have implicitly and a notice
 * that explains them.
 */
final class RoleJson {
  private RoleJson() {}

  static ObjectNode toJson(CatalogResource resource, Optional<CatalogResource> memberRole) {
    ObjectNode json = NamedResourceHandler.toJson(resource);
    Role role = toRole(resource);
    Map<String, Role> rolesByName =
        Stream.concat(memberRole.stream().map(RoleJson::toRole), Stream.of(role))
            .collect(Collectors.toMap(Role::name, it -> it, (_, last) -> last));
    Set<Grant> implied = new TenantRoles(rolesByName).impliedGrants(Set.of(role.name()));
    json.set("implied", Json.tree(implied));
    if (role.grants().stream().anyMatch(Grant::isParticular) && !role.name().equals(Role.MEMBER)) {
      json.put(
          "notice",
          memberRole.isPresent()
              ? "Holders of this role also have the permissions of the role member, as all callers"
                  + " do."
              : "Holders of this role may do nothing else. To allow more, also give them the role"
                  + " member, or define a role named member with the permissions that all callers"
                  + " have.");
    }
    return json;
  }

  private static Role toRole(CatalogResource resource) {
    try {
      return Json.MAPPER.treeToValue(resource.body(), Role.class);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("The role " + resource.name() + " cannot be read.", e);
    }
  }
}
