package io.signalbox.runtime.access.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import java.util.List;
import org.junit.jupiter.api.Test;

class OidcClaimMapperTest {
  private static final String ROLES_FROM_GROUPS = "roles { claim = groups, map { ops = admin } }";

  private static Principal map(String settings, String claims) throws Exception {
    OidcIssuer issuer =
        OidcIssuer.from(
            ConfigFactory.parseString(
                    "issuer = \"https://a.example\", tenant = acme, audiences = [us]\n" + settings)
                .withFallback(ConfigFactory.load().getConfig("signalbox.runtime.tokens.issuer")));
    return OidcClaimMapper.principal(
        issuer, Json.MAPPER.readTree(("{'sub': 'ada', " + claims + "}").replace('\'', '"')));
  }

  @Test
  void anUnverifiedAddressCannotNameThePrincipal() throws Exception {
    String claims = "'email': 'a@b.example', 'email_verified': ";
    assertThatThrownBy(() -> map("principal.claim = email", claims + false))
        .hasMessageContaining("not verified");
    assertThat(map("principal.claim = email", claims + true).id()).endsWith(":a@b.example");
    assertThat(map("", claims + false).id()).endsWith(":ada");
  }

  @Test
  void groupsAreReadWithoutAnyRoleMapping() throws Exception {
    assertThat(map("", "'groups': ['search', 'Site Reliability']").membership().groups())
        .containsExactlyInAnyOrder("search", "Site Reliability");
    assertThat(
            map("groups.claim = \"/org/units\"", "'org': {'units': 'a b'}").membership().groups())
        .containsExactly("a b");
  }

  @Test
  void aPathMatchesWithoutItsFirstSlashButNotByItsLastPart() throws Exception {
    assertThat(map("", "'groups': ['/search', '/guests/finance']").membership().groups())
        .containsExactlyInAnyOrder("/search", "search", "/guests/finance", "guests/finance");
  }

  @Test
  void anOverageIsRefusedUnlessScimCanSupplyTheGroups() throws Exception {
    for (String marker : List.of("'_claim_names': {'groups': 'src1'}", "'hasgroups': true")) {
      assertThatThrownBy(() -> map(ROLES_FROM_GROUPS + ", principal.kind = service", marker))
          .isInstanceOf(TokenRejectedException.class)
          .hasMessageContaining("more than 200 groups");
      assertThat(map(ROLES_FROM_GROUPS, marker).membership().groupsOmitted()).isTrue();
    }
  }

  @Test
  void anOverageDoesNotAffectAppRoles() throws Exception {
    assertThat(map("roles.map { ops = admin }", "'roles': ['ops'], 'hasgroups': true").roles())
        .contains("admin");
  }
}
