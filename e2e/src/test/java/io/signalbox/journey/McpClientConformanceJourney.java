package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the conformance suite's client scenarios, except those for authorization, with the gateway
 * as the client.
 */
@Tag("long")
class McpClientConformanceJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  @ParameterizedTest
  @CsvSource({
    "2025-11-25, initialize",
    "2025-11-25, tools_call",
    "2025-11-25, elicitation-sep1034-client-defaults",
    "2025-11-25, json-schema-2020-12-preservation",
    "2025-11-25, sse-retry",
    "2026-07-28, tools_call",
    "2026-07-28, request-metadata",
    "2026-07-28, sep-2322-client-request-state",
    "2026-07-28, http-standard-headers",
    "2026-07-28, http-custom-headers",
    "2026-07-28, http-invalid-tool-headers",
    "2026-07-28, json-schema-ref-no-deref",
    "2026-07-28, json-schema-2020-12-preservation"
  })
  void everyCheckPasses(String revision, String scenario) throws Exception {
    Client admin = GATEWAY.client();
    NodeJsRunner.Ended suite =
        NodeJsRunner.run(
            Map.of("SIGNALBOX_URL", admin.gateway().toString(), "SIGNALBOX_KEY", admin.key()),
            NodeJsRunner.of("conformance-next/dist/index.js"),
            "client",
            "--command=" + NodeJsRunner.program() + " client.mjs",
            "--scenario=" + scenario,
            "--spec-version=" + revision,
            "--timeout=120000");
    assertThat(suite.output()).containsPattern("Passed: ([1-9][0-9]*)/\\1, 0 failed, 0 warnings");
    assertThat(suite.code()).as(suite.output()).isZero();
  }
}
