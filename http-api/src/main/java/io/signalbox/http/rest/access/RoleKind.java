package io.signalbox.http.rest.access;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.PermissionKinds;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Roles, which grant permissions in namespaces and list their members. */
public record RoleKind(PermissionKinds kinds) implements ResourceKind<Role> {

  @Override
  public Identity identity() {
    return new Identity("role", "/v1/roles", ResourceAccess.ADMIN_ONLY);
  }

  @Override
  public ObjectNode toSpec(ObjectNode response) {
    return RoleJson.toSpec(response);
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

  /** Refuses the deletion of a role that can give somebody more rights, unless it is confirmed. */
  private record RoleDeletionCheck(ModuleClients modules, ApiCall call) {

    private static final String CONFIRM = ", or repeat the request with ?confirm=true.";

    /** Matches a condition that can depend on a role without containing its whole name. */
    private static final Pattern COMPUTED =
        Pattern.compile("roles\\s*[.\\[]|size\\(\\s*principal|\\w\\s+in\\s+principal\\.roles");

    void check(String name) {
      if (QueryParameters.flag(call, "confirm")) {
        return;
      }
      TenantRoles roles = join(MemberDefaultNotice.loadRoles(modules, call));
      Optional<Role> role = Optional.ofNullable(roles.roles().get(name));
      if (role.filter(it -> it.name().equals(Role.MEMBER) && !it.grants().contains(Grant.ORDINARY))
          .isPresent()) {
        throw ProblemException.conflict(
            "Deleting the role 'member' restores the built-in one, which allows everything except"
                + " administration. Change its permissions with PUT /v1/roles/member"
                + CONFIRM);
      }
      role.filter(it -> !it.members().isEmpty()).ifPresent(it -> checkPolicies(it.name()));
    }

    private void checkPolicies(String role) {
      List<String> policies =
          new CatalogSearch(modules, call.tenant()).names("policy", it -> testsRole(it, role));
      if (!policies.isEmpty()) {
        throw ProblemException.conflict(
            "The members of the role '%s' lose it, and these policies would then decide their calls differently: %s. Change those policies first"
                    .formatted(role, String.join(", ", policies))
                + CONFIRM);
      }
    }

    private static boolean testsRole(JsonNode policy, String role) {
      var conditions = policy.path("rules").valueStream().map(it -> it.path("when").asText(""));
      var aboutRoles = conditions.filter(it -> it.contains("roles"));
      return aboutRoles.anyMatch(
          it ->
              it.contains("'" + role + "'")
                  || it.contains('"' + role + '"')
                  || COMPUTED.matcher(it).find());
    }
  }

  /**
   * Converts a role to JSON, adding the permissions that its holders have implicitly and a notice
   * that explains them.
   */
  private static final class RoleJson {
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
                  permissions.add(PermissionParser.toJson(it));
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
}
