package io.signalbox.protocol.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RoleRemovalTest {
  private static final List<String> PROBES =
      List.of("model:cheap:call", "model:dear:call", "run:start", "tool:read", "mcp:write");

  private static TenantRoles.Version version(
      String name, List<String> members, String... permissions) {
    Set<Grant> grants =
        Stream.of(permissions).map(it -> new Grant("*", it)).collect(Collectors.toSet());
    return new TenantRoles.Version(new Role(name, "", grants, members), false);
  }

  private static List<String> allowed(TenantRoles roles, String principal, String... keyRoles) {
    Permissions rights = roles.rights(roles.rolesOf(principal, Set.of(keyRoles)));
    return PROBES.stream().filter(rights::allowsInAnyNamespace).toList();
  }

  @Test
  void noRemovalFromARoleAddsAPermission() {
    List<String> carol = List.of("user:carol");
    TenantRoles.Version first = version("team", carol, "model:cheap:call", "tool:read");
    TenantRoles before = TenantRoles.of(List.of(first), true);
    for (List<TenantRoles.Version> history :
        List.of(
            List.of(new TenantRoles.Version(first.role(), true)),
            List.of(new TenantRoles.Version(first.role(), true), version("team", List.of())),
            List.of(first, version("team", carol)),
            List.of(first, version("team", carol, "tool:read")),
            List.of(first, version("team", List.of(), "model:cheap:call")),
            List.of(version("team", carol, "modle:cheap:call")))) {
      TenantRoles after = TenantRoles.of(history, true);
      assertThat(allowed(after, "service:a", "team"))
          .isSubsetOf(allowed(before, "service:a", "team"));
      assertThat(allowed(after, "user:carol")).isSubsetOf(allowed(before, "user:carol"));
      assertThat(allowed(after, "user:other")).isEqualTo(PROBES);
      assertThat(allowed(after, "user:carol", "member")).isEqualTo(PROBES);
    }
  }

  @Test
  void anApproverGroupLeavesItsHoldersMembers() {
    TenantRoles roles = TenantRoles.of(List.of(version("finance", List.of("user:carol"))), true);
    assertThat(allowed(roles, "user:carol", "legal")).isEqualTo(PROBES);
    assertThat(roles.appliesMemberDefault(Set.of("finance", "legal"))).isTrue();
  }

  @Test
  void withoutTheDefaultOnlyRolesGrantPermissions() {
    TenantRoles roles = TenantRoles.of(List.of(version("desk", List.of(), "tool:read")), false);
    assertThat(allowed(roles, "user:a")).isEmpty();
    assertThat(allowed(roles, "user:a", "desk")).containsExactly("tool:read", "mcp:write");
    assertThat(allowed(roles, "user:a", "member")).isEqualTo(PROBES);
    assertThat(roles.appliesMemberDefault(Set.of())).isFalse();
  }

  @Test
  void misspellingsGetASuggestion() {
    TenantRoles roles = TenantRoles.of(List.of(version("team-eu", List.of())), true);
    for (String name : List.of("team_eu", "Team-EU", "taem-eu", "team-e", "teams-eu")) {
      assertThat(roles.findIntended(name)).contains("team-eu");
    }
    assertThat(roles.findIntended("team-eu")).isEmpty();
    assertThat(roles.findIntended("team-us")).isEmpty();
    PermissionKinds kinds = PermissionKinds.BUILT_IN;
    assertThat(kinds.suggest("modle:cheap:call")).contains("model:cheap:call");
    assertThat(kinds.suggest("admin:keys:read")).contains("admin:key:read");
    assertThat(List.of("*", "admin:*", "*:read", "run:*")).allMatch(kinds::contains);
    assertThat(List.of("admin", "runs:*", ":", "tols*")).noneMatch(kinds::contains);
  }

  @Test
  void permissionsIncludeOnlyThoseThatAreNoWider() {
    Permissions wide = new Permissions(List.of(Set.of(new Grant("eu-*", "tool:*"))));
    Permissions narrow = new Permissions(List.of(Set.of(new Grant("eu-1", "tool:a.*:call"))));
    assertThat(wide.includes(narrow)).isTrue();
    assertThat(narrow.includes(wide)).isFalse();
    assertThat(Permissions.ALL.includes(wide)).isTrue();
    assertThat(TenantRoles.BUILT_IN.rights(Set.of()).includes(Permissions.ALL)).isFalse();
  }
}
