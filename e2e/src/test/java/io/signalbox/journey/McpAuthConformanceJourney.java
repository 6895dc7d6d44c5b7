package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the conformance suite's authorization scenarios, except DPoP, with the gateway as client.
 */
@Tag("long")
class McpAuthConformanceJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway(LiveGateway.masterKey());

  @ParameterizedTest
  @ValueSource(
      strings = {
        "metadata-default",
        "metadata-var1",
        "metadata-var2",
        "metadata-var3",
        "basic-cimd",
        "scope-from-www-authenticate",
        "scope-from-scopes-supported",
        "scope-omitted-when-undefined",
        "scope-step-up",
        "scope-retry-limit",
        "token-endpoint-auth-basic",
        "token-endpoint-auth-post",
        "token-endpoint-auth-none",
        "pre-registration",
        "resource-mismatch",
        "offline-access-scope",
        "offline-access-not-supported",
        "authorization-server-migration",
        "iss-supported",
        "iss-not-advertised",
        "iss-supported-missing",
        "iss-wrong-issuer",
        "iss-unexpected",
        "iss-normalized",
        "metadata-issuer-mismatch",
        "client-credentials-jwt",
        "client-credentials-basic",
        "enterprise-managed-authorization",
        "wif-jwt-bearer",
        "2025-03-26-oauth-metadata-backcompat",
        "2025-03-26-oauth-endpoint-fallback"
      })
  void theScenarioPassesWithoutWarnings(String scenario, @TempDir Path results) throws Exception {
    NodeJsRunner.Ended suite =
        NodeJsRunner.run(
            Map.of(
                "SIGNALBOX_URL",
                GATEWAY.client().gateway().toString(),
                "SIGNALBOX_KEY",
                GATEWAY.client().key()),
            NodeJsRunner.of("conformance-next/dist/index.js"),
            "client",
            "--command",
            NodeJsRunner.program() + " auth-client.mjs",
            "--scenario",
            "auth/" + scenario,
            "--timeout",
            "60000",
            "--output-dir",
            results.toString());

    assertThat(suite.code()).as(suite.output()).isZero();
    assertThat(suite.output()).containsPattern("Passed: [1-9]\\d*/\\d+, 0 failed, 0 warnings");
  }
}
