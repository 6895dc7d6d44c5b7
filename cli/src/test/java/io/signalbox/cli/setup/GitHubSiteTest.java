package io.signalbox.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the address of a GitHub leads to its API. */
class GitHubSiteTest {
  @ParameterizedTest
  @CsvSource({
    "https://github.com/, https://api.github.com",
    "https://www.GitHub.com, https://api.github.com",
    "https://acme.ghe.com, https://api.acme.ghe.com",
    "https://git.example.com:8443, https://git.example.com:8443/api/v3"
  })
  void onlyAnEnterpriseServerHasItsApiOnTheSameHost(String site, String api) throws Exception {
    assertThat(new GitHubSite(SetupGateway.parseUrl(site, "--github-url")).api()).hasToString(api);
  }
}
