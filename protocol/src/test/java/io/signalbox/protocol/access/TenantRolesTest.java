package io.signalbox.protocol.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TenantRolesTest {
  private static final Role CLERK = role("clerk", new Grant("billing", "run:read"));
  private static final Role CALLER = role("caller", new Grant("*", "tool:books.*:call"));
  private static final Role DESK = role("desk", new Grant("*", "approval:decide"));

  private static Role role(String name, Grant... grants) {
    return new Role(name, "", Set.of(grants), List.of());
  }

  private static Permissions rights(Set<String> names, Role... roles) {
    Map<String, Role> book =
        Stream.of(roles).collect(Collectors.toMap(Role::name, it -> it, (_, last) -> last));
    return new TenantRoles(book).rights(names);
  }

  @Test
  void aNamespaceRoleGrantsPermissionsOnlyInThatNamespace() {
    Permissions rights = rights(Set.of("clerk"), CLERK);
    assertThat(rights.allowsIn("billing", "run:read")).isTrue();
    assertThat(rights.allowsIn("payroll", "run:read")).isFalse();
    assertThat(rights.allowsInAnyNamespace("run:start")).isFalse();
    assertThat(rights.allowsInAnyNamespace("tool:write")).isFalse();
    assertThat(rights.allowsInAnyNamespace("mcp:write")).isTrue();
  }

  @Test
  void aRoleThatNamesToolsAllowsOnlyThose() {
    Permissions rights = rights(Set.of("caller"), CALLER);
    assertThat(rights.allowsInAnyNamespace("tool:books.look:call")).isTrue();
    assertThat(rights.allowsInAnyNamespace("tool:bank.pay:call")).isFalse();
    assertThat(rights.allowsInAnyNamespace("run:start")).isFalse();
  }

  @Test
  void anyOtherRoleAddsToTheMemberRole() {
    assertThat(rights(Set.of(), CLERK).allowsInAllNamespaces("run:start")).isTrue();
    assertThat(rights(Set.of("desk"), DESK).allowsInAllNamespaces("run:start")).isTrue();
    assertThat(rights(Set.of("unknown"), CLERK).allowsInAllNamespaces("run:start")).isTrue();
    assertThat(rights(Set.of("desk"), DESK).allowsInAnyNamespace("admin:key:write")).isFalse();
  }

  @Test
  void anExplicitMemberRoleAppliesBesideAnyOtherRole() {
    assertThat(rights(Set.of("clerk", "member"), CLERK).allowsInAllNamespaces("run:start"))
        .isTrue();
  }

  @Test
  void theTenantsMemberRoleAppliesToAllMembers() {
    Role member = role("member", Grant.ORDINARY);
    assertThat(rights(Set.of("clerk"), CLERK, member).allowsInAllNamespaces("run:start")).isTrue();
    assertThat(rights(Set.of("clerk", "external"), CLERK, member).allowsInAnyNamespace("run:start"))
        .isFalse();
  }

  @Test
  void aKeyNarrowerThanItsHolderReportsTheIntersection() {
    Permissions holder = rights(Set.of("clerk"), CLERK, role("member", Grant.ORDINARY));
    Permissions key =
        new Permissions(
            List.of(Set.of(new Grant("*", "run:*"), new Grant("pay*", "tool:books.*:call"))));
    assertThat(holder.intersect(key).simplified())
        .contains(new Grant("*", "run:*"), new Grant("pay*", "tool:books.*:call"))
        .doesNotContain(Grant.ORDINARY);
  }

  @Test
  void grantsThatOnlyOverlapAreReportedAsTheirOverlap() {
    Permissions rights =
        new Permissions(
            List.of(
                Set.of(new Grant("eu-*", "tool:books.*:call")),
                Set.of(new Grant("*-test", "tool:*.read:call"), new Grant("*", "admin:*"))));
    for (Grant told : rights.simplified()) {
      assertThat(told.permission()).startsWith("tool:books").endsWith("read:call");
      assertThat(told.namespace()).startsWith("eu-").endsWith("-test");
    }
    assertThat(rights.simplified())
        .contains(new Grant("eu-*-test", "tool:books.*.read:call"))
        .contains(new Grant("eu-test", "tool:books.read:call"));
  }

  @Test
  void ordinaryPermissionsNeverIncludeAdministration() {
    Set<Grant> ordinary = Set.of(Grant.ORDINARY);
    assertThat(Permissions.ALL.intersect(new Permissions(List.of(ordinary))).simplified())
        .isEqualTo(ordinary);
    assertThat(Permissions.ALL.simplified())
        .containsExactlyInAnyOrder(Grant.ORDINARY, Grant.PROVIDER_TOOLS, Grant.ADMINISTRATION);
    assertThat(new Permissions(List.of()).simplified()).isEmpty();
  }
}
