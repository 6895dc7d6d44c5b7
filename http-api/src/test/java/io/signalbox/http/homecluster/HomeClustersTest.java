package io.signalbox.http.homecluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.signalbox.http.HttpSettings;
import org.junit.jupiter.api.Test;

class HomeClustersTest {
  private static final String ALL =
      """
      all = [
        { name = us, url = "https://us.example", tenants = ["*"] }
        { name = eu, url = "https://eu.example:8443", tenants = [acme, globex] }
        { name = closed, url = "https://closed.example", tenants = [bank], forward = off }
      ]
      """;

  private static HomeClusters with(String hocon) {
    return settings("signalbox.http.homes { " + hocon + " }").homeClusters();
  }

  private static HttpSettings settings(String hocon) {
    return HttpSettings.from(
        ConfigFactory.parseString(hocon).withFallback(ConfigFactory.defaultReference()));
  }

  private static String home(HomeClusters homes, String tenant) {
    return homes.findRemoteHome(tenant).map(HomeCluster::name).orElse("here");
  }

  @Test
  void withoutHomesEverybodyIsAtHomeHere() {
    assertThat(home(with(""), "acme")).isEqualTo("here");
  }

  @Test
  void theSameListSaysTheSameInEveryCluster() {
    HomeClusters us = with("here = us\n" + ALL);
    HomeClusters eu = with("here = eu\n" + ALL);
    assertThat(home(us, "acme")).isEqualTo("eu");
    assertThat(home(eu, "acme")).isEqualTo("here");
    assertThat(home(us, "bank")).isEqualTo("closed");
    assertThat(us.findRemoteHome("bank"))
        .hasValueSatisfying(it -> assertThat(it.forward()).isFalse());
    assertThat(home(us, "somebody")).isEqualTo("here");
    assertThat(home(eu, "somebody")).isEqualTo("us");
  }

  @Test
  void whoRunsAClusterIsAtHomeInIt() {
    assertThat(home(with("here = eu\n" + ALL), "default")).isEqualTo("here");
  }

  @Test
  void whoIsNamedNowhereHasAHomeToo() {
    String one = "{ name = a, url = \"https://a\" }";
    assertThat(home(with("here = a, all = [" + one + "]"), "acme")).isEqualTo("here");
    assertThatThrownBy(
            () -> with("here = a, all = [" + one + ", { name = b, url = \"https://b\" }]"))
        .hasMessageContaining("one home must have the tenant \"*\"");
  }

  @Test
  void everyFaultIsNamedAtOnce() {
    assertThatThrownBy(
            () ->
                with(
                    """
                    here = mars, connections = 0, more = 1
                    all = [
                      { name = us, url = "http://us.example", tenants = [acme, "a b"] }
                      { name = eu, url = "https://eu.example/path", tenants = [acme, default] }
                      { name = eu, url = "https://me:secret@eu.example", tenant = x }
                      { url = "no url" }
                    ]
                    """))
        .hasMessageContainingAll(
            "unknown key more",
            "'us': url must be https",
            "'a b' is no name",
            "'eu': url must be https",
            "tenant 'acme' is at home in 'us' and in 'eu'",
            "tenant 'default' has no home",
            "'eu': unknown key tenant",
            "home 'eu' is there twice",
            "'': name must have",
            "here must say which home this cluster is",
            "connections must be");
    assertThatThrownBy(() -> with("here = us")).hasMessageContaining("all names no home");
  }

  @Test
  void aWebhookOfSomebodyWhoIsElsewhereIsAFault() {
    assertThatThrownBy(
            () ->
                settings(
                    "signalbox.http { homes { here = us\n"
                        + ALL
                        + "}, hooks.repo { type = github, secret = x, tenant = acme } }"))
        .hasMessageContaining("hooks.repo is of tenant acme, who is at home in eu");
  }
}
