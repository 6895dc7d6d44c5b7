package io.signalbox.http.rest.access;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.PermissionKinds;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Roles, which grant permissions in namespaces and list their members. */
public record RoleKind(PermissionKinds kinds) implements ResourceKind<Role> {

  @Override
  public String name() {
    return "role";
  }

  @Override
  public String path() {
    return "/v1/roles";
  }

  @Override
  public ObjectNode toSpec(ObjectNode response) {
    return RoleJson.toSpec(response);
  }

  @Override
  public ResourceAccess access() {
    return ResourceAccess.ADMIN_ONLY;
  }

  @Override
  public ObjectNode toJson(CatalogResource stored) {
    return RoleJson.toJson(stored);
  }

  @Override
  public Function<CatalogResource, ObjectNode> renderer(
      ResourceContext context, List<CatalogResource> items) {
    TenantRoles roles = join(MemberDefaultNotice.loadRoles(context.modules(), context.call()));
    return it -> RoleJson.toJson(it, roles);
  }

  @Override
  public void delete(ResourceContext context, String name) {
    new RoleDeletionCheck(context.modules(), context.call()).check(name);
    ResourceKind.super.delete(context, name);
  }

  @Override
  public Role parse(String name, JsonFieldReader fields) {
    fields.ignore("exclusive", "implied", "notice", "memberDefault");
    if (name.equals(Role.ADMIN)) {
      fields.addError(
          "name", "must not be admin, because that role has all permissions and cannot be changed");
    }
    if (name.equals(Role.OPERATOR)) {
      fields.addError(
          "name",
          "must not be operator, because only API keys and the configuration determine the"
              + " gateway's operators");
    }
    String description = fields.text("description").orElse("");
    Set<Grant> grants = new HashSet<>();
    for (String field : List.of("permissions", "grants")) {
      if (fields.any(field).isPresent()) {
        grants.addAll(PermissionParser.parse(fields, field, kinds));
      }
    }
    if (fields.any("bindings").isPresent()) {
      addBindings(fields, grants);
    }
    List<String> members = fields.texts("members");
    if (members.stream().anyMatch(it -> !ApiKeyRoutes.PRINCIPAL.matcher(it).matches())) {
      fields.addError("members", "each " + ApiKeyRoutes.PRINCIPAL_RULE);
    }
    fields.validate();
    return new Role(name, description, grants, members);
  }

  /** Parses the alternative syntax, in which each binding has a namespace and its permissions. */
  private void addBindings(JsonFieldReader fields, Set<Grant> grants) {
    JsonNode bindings = fields.any("bindings").orElseGet(Json::object);
    if (bindings.isValueNode() && !bindings.isNull()) {
      fields.addError("bindings", "must be an array of {namespace, permissions}");
    }
    for (JsonNode binding : bindings) {
      String namespace = PermissionParser.namespaceOf(binding);
      if (!PermissionParser.isNamespace(namespace)) {
        fields.addError(
            "bindings", "has '" + namespace + "', which is not the name of a namespace");
      }
      JsonFieldReader bindingFields = JsonFieldReader.of(binding);
      PermissionParser.parse(bindingFields, "permissions", kinds)
          .forEach(it -> grants.add(new Grant(namespace, it.permission())));
      bindingFields.ignore("namespace");
      bindingFields.validate();
    }
  }
}
