package io.signalbox.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.sandbox.SandboxHarness.Reply;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the simulated GitHub refuses while an App is created from a manifest. */
class ManifestFlowTest {
  private static final String ACME = "/github/organizations/acme/settings/apps/new?state=s1";
  private static final String MANIFEST =
      """
      {"url": "https://example.com", "redirect_url": "https://example.com/back",
       "hook_attributes": {"url": "https://example.com/hook", "active": false},
       "default_permissions": {"pull_requests": "write"}, "default_events": ["pull_request"]}
      """;

  @TempDir private Path data;

  @Test
  void anIncompleteManifestOrAnUnknownOrganisationIsRefused() throws Exception {
    try (var sandbox = new SandboxHarness(data)) {
      assertThat(propose(sandbox, ACME, MANIFEST).status()).isEqualTo(200);
      assertThat(propose(sandbox, ACME.replace("acme", "other"), MANIFEST).status()).isEqualTo(404);
      assertThat(propose(sandbox, ACME, "[").status()).isEqualTo(422);
      assertThat(propose(sandbox, ACME, MANIFEST.replace("https://example.com/hook", "")).text())
          .contains("/hook_attributes/url");
      assertThat(
              propose(sandbox, ACME, MANIFEST.replace("[\"pull_request\"]", "[\"merge_group\"]"))
                  .text())
          .contains("supports the event merge_group");
    }
  }

  @Test
  void aNameIsUsedOnceAndACodeWorksOnceWithinAnHour() throws Exception {
    try (var sandbox = new SandboxHarness(data)) {
      assertThat(create(sandbox, ACME, "x".repeat(35)).status()).isEqualTo(422);
      Reply first = create(sandbox, ACME, "First");
      Reply second = create(sandbox, ACME, "Second");
      assertThat(create(sandbox, ACME, "first").text()).contains("already taken");

      sandbox.post("/_sandbox/github/manifests", "{\"minutes\": 50}");
      assertThat(sandbox.post(conversionOf(first), "").at("/pem")).contains("RSA PRIVATE KEY");
      assertThat(sandbox.post(conversionOf(first), "").status()).isEqualTo(404);
      sandbox.post("/_sandbox/github/manifests", "{\"minutes\": 11}");
      assertThat(sandbox.post(conversionOf(second), "").status()).isEqualTo(404);
    }
  }

  @Test
  void aPrivateAppIsInstalledOnlyOnItsOwnersRepositories() throws Exception {
    try (var sandbox = new SandboxHarness(data)) {
      create(sandbox, ACME, "own");
      create(sandbox, "/github/settings/apps/new", "personal");
      String choice = "acme%2Fpayments=on";
      assertThat(sandbox.post("/github/github-apps/own/installations/new", choice).status())
          .isEqualTo(200);
      assertThat(sandbox.post("/github/github-apps/personal/installations/new", choice).status())
          .isEqualTo(422);
    }
  }

  private static Reply propose(SandboxHarness sandbox, String path, String manifest)
      throws Exception {
    return sandbox.post(path, "manifest=" + URLEncoder.encode(manifest, StandardCharsets.UTF_8));
  }

  private static Reply create(SandboxHarness sandbox, String path, String name) throws Exception {
    String draft =
        propose(sandbox, path, MANIFEST)
            .text()
            .replaceAll("(?s).*\"draft\" value=\"(.*?)\".*", "$1");
    return sandbox.post("/github/settings/apps", "draft=" + draft + "&name=" + name);
  }

  private static String conversionOf(Reply created) {
    String location = created.response().headers().firstValue("Location").orElseThrow();
    assertThat(location).matches("https://example.com/back\\?code=\\w+&state=s1");
    return "/github/api/v3/app-manifests/" + location.split("[=&]", -1)[1] + "/conversions";
  }
}
