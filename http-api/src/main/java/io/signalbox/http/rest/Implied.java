package io.signalbox.http.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.RoleBook;
import io.signalbox.protocol.catalog.Resource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts a role to JSON, adding the permissions that its holders have implicitly and a notice
 * that explains them.
 */
final class Implied {
  private Implied() {}

  static ObjectNode shown(Resource resource, Optional<Resource> member) {
    ObjectNode shown = Named.whole(resource);
    Role role = role(resource);
    Map<String, Role> known =
        Stream.concat(member.stream().map(Implied::role), Stream.of(role))
            .collect(Collectors.toMap(Role::name, it -> it, (_, last) -> last));
    Set<Grant> implied = new RoleBook(known).implied(Set.of(role.name()));
    shown.set("implied", Json.tree(implied));
    if (role.grants().stream().anyMatch(Grant::isParticular) && !role.name().equals(Role.MEMBER)) {
      shown.put(
          "notice",
          member.isPresent()
              ? "Holders of this role also have the permissions of the role member, as all callers"
                    + " do."
              : "Holders of this role may do nothing else. To allow more, also give them the role"
                    + " member, or define a role named member with the permissions that all callers"
                    + " have.");
    }
    return shown;
  }

  private static Role role(Resource resource) {
    try {
      return Json.MAPPER.treeToValue(resource.body(), Role.class);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("The role " + resource.name() + " cannot be read.", e);
    }
  }
}
