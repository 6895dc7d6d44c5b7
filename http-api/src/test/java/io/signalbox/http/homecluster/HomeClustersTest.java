package io.signalbox.http.homecluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.signalbox.http.HttpSettings;
import org.junit.jupiter.api.Test;

class HomeClustersTest {
  private static final String ALL =
      """
      clusters = [
        { name = us, url = "https://us.example", tenants = ["*"] }
        { name = eu, url = "https://eu.example:8443", tenants = [acme, globex] }
        { name = closed, url = "https://closed.example", tenants = [bank], forward = off }
      ]
      """;

  private static HomeClusters with(String hocon) {
    return settings("signalbox.http.home-clusters { " + hocon + " }").homeClusters();
  }

  private static HttpSettings settings(String hocon) {
    return HttpSettings.from(
        ConfigFactory.parseString(hocon).withFallback(ConfigFactory.defaultReference()));
  }

  private static String home(HomeClusters homes, String tenant) {
    return homes.findRemoteHome(tenant).map(HomeCluster::name).orElse("here");
  }

  @Test
  void withoutHomeClustersEveryTenantIsLocal() {
    assertThat(home(with(""), "acme")).isEqualTo("here");
  }

  @Test
  void everyClusterResolvesTheSameListAlike() {
    HomeClusters us = with("local = us\n" + ALL);
    HomeClusters eu = with("local = eu\n" + ALL);
    assertThat(home(us, "acme")).isEqualTo("eu");
    assertThat(home(eu, "acme")).isEqualTo("here");
    assertThat(home(us, "bank")).isEqualTo("closed");
    assertThat(us.findRemoteHome("bank"))
        .hasValueSatisfying(it -> assertThat(it.forward()).isFalse());
    assertThat(home(us, "somebody")).isEqualTo("here");
    assertThat(home(eu, "somebody")).isEqualTo("us");
  }

  @Test
  void aClustersOperatorTenantIsLocalToIt() {
    assertThat(home(with("local = eu\n" + ALL), "default")).isEqualTo("here");
  }

  @Test
  void anUnlistedTenantHasAHomeClusterToo() {
    String one = "{ name = a, url = \"https://a\" }";
    assertThat(home(with("local = a, clusters = [" + one + "]"), "acme")).isEqualTo("here");
    assertThatThrownBy(
            () -> with("local = a, clusters = [" + one + ", { name = b, url = \"https://b\" }]"))
        .hasMessageContaining("one home must have the tenant \"*\"");
  }

  @Test
  void allErrorsAreReportedTogether() {
    assertThatThrownBy(
            () ->
                with(
                    """
                    local = mars, connections = 0, more = 1
                    clusters = [
                      { name = us, url = "http://us.example", tenants = [acme, "a b"] }
                      { name = eu, url = "https://eu.example/path", tenants = [acme, default] }
                      { name = eu, url = "https://me:secret@eu.example", tenant = x }
                      { url = "no url" }
                    ]
                    """))
        .hasMessageContainingAll(
            "unknown key more",
            "'us': url must be https",
            "'a b' is not a valid tenant name",
            "'eu': url must be https",
            "tenant 'acme' is assigned to both 'us' and 'eu'",
            "tenant 'default' cannot be assigned to a home",
            "'eu': unknown key tenant",
            "home 'eu' is listed twice",
            "'': name must have",
            "local must name this cluster's home",
            "connections must be");
    assertThatThrownBy(() -> with("local = us"))
        .hasMessageContaining("the list 'clusters' is empty");
  }

  @Test
  void aWebhookForATenantOfAnotherClusterIsAnError() {
    assertThatThrownBy(
            () ->
                settings(
                    "signalbox.http { home-clusters { local = us\n"
                        + ALL
                        + "}, hooks.repo { type = github, secret = x, tenant = acme } }"))
        .hasMessageContaining("hooks.repo belongs to tenant acme, whose home cluster is eu");
  }
}
