package io.signalbox.cli.litellm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.litellm.SettingOutcome.Status;
import java.nio.file.Files;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class McpServerImporterTest extends ImportFixture {
  private static final String SERVERS =
      """
      mcp_servers:
        crm: {url: "https://crm.example/mcp", auth_type: bearer_token, auth_value: os.environ/KEY, access_groups: [sales], disallowed_tools: [crm-drop]}
        wiki: {url: "https://wiki.example/mcp", allow_all_keys: true, allowed_tools: [read, "*"]}
        files: {transport: stdio, command: node, args: [files.js], env: {TOKEN: hunter2, MODE: ro}}
        narrow: {url: "https://a.example/mcp", allow_all_keys: true, allowed_params: {a: [b]}}
        old: {url: "https://a.example/ws", transport: websocket}
        leaky: {url: "https://a.example/mcp?api_key=hunter2"}
      """;

  @Test
  void aServerIsImportedWithoutItsSecretsOrReported() throws Exception {
    LiteLlmImport result = read(SERVERS);
    assertYaml(
        spec(result, "mcp-server", "crm"),
        "{transport: http, prefix: crm-, url: 'https://crm.example/mcp', authentication: {bearer: {use: key}}, tools: {drop: {hidden: true}, crm-drop: {hidden: true}}}");
    assertYaml(spec(result, "mcp-server", "files").path("env"), "{MODE: ro}");
    assertThat(result.toString()).doesNotContain("hunter2");
    assertThat(paths(result, Status.SKIPPED))
        .containsExactly(
            "/mcp_servers/narrow/allowed_params", "/mcp_servers/old", "/mcp_servers/leaky");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          key_alias: plain | wiki-read
          object_permission_id: both | crm-* wiki-read files-*
          object_permission_id: id | crm-* wiki-read
          team_id: sales | crm-* wiki-read
          team_id: sales, object_permission_id: both | crm-* wiki-read
          team_id: sales, object_permission_id: one | crm-find wiki-read
          team_id: sales, user_id: ann | crm-find wiki-read
          team_id: sales, organization_id: o | crm-find wiki-read
          team_id: sales, object_permission_id: stale | wiki-read
          user_id: ann | wiki-read
          team_id: sales, object_permission_id: none | ''
          team_id: sales, object_permission_id: missing | ''
          team_id: sales, object_permission_id: blocked | ''
          team_id: sales, object_permission_id: moved | ''
          team_id: sales, project_id: p | ''
          team_id: sales, allowed_routes: [openai_routes] | ''
          """)
  void aKeyGetsNoToolThatLiteLlmDeniedIt(String columns, String tools) throws Exception {
    String export =
        """
        keys: [{token: %s, %s}]
        teams: [{team_id: sales, object_permission_id: group}]
        users: [{user_id: ann, object_permission_id: one}]
        organizations: [{organization_id: o, object_permission_id: one}]
        object_permissions:
          - {object_permission_id: both, mcp_servers: [crm, files]}
          - {object_permission_id: id, mcp_servers: ["b6ab5d426806862ddd3f47c2d71aedc8"]}
          - {object_permission_id: group, mcp_access_groups: [sales]}
          - {object_permission_id: one, mcp_tool_permissions: {crm: [find]}}
          - {object_permission_id: moved, mcp_servers: [crm], mcp_tool_permissions: {bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb: [find]}}
          - {object_permission_id: stale, mcp_servers: [gone]}
          - {object_permission_id: none, mcp_servers: [no-mcp-servers]}
          - {object_permission_id: blocked, blocked_tools: [find]}
        """
            .formatted("a".repeat(64), columns);
    LiteLlmImport result =
        read(
            TWO_MODELS + SERVERS,
            Optional.of(Files.writeString(folder.resolve("db.yaml"), export)));
    assertThat(result.keyFile().path("keys")).hasSize(1);
    assertThat(
            result
                .keyFile()
                .at("/keys/0/scopes")
                .valueStream()
                .map(JsonNode::asText)
                .filter(it -> it.startsWith("tool:") && !it.contains("."))
                .map(it -> it.split(":", -1)[1])
                .collect(Collectors.joining(" ")))
        .isEqualTo(tools);
  }

  @Test
  void aCompanyNetworksSettingsAreImportedOrExplained() throws Exception {
    LiteLlmImport result =
        read(
            """
    litellm_settings: {ssl_verify: ca.crt, ssl_certificate: own.pem}
    mcp_servers:
      erp: {url: "https://a.example/mcp", alias: books, auth_type: oauth2, oauth2_flow: client_credentials, client_id: a, client_secret: hunter2, token_url: "https://idp.example/token", scopes: [a]}
      own: {url: "https://a.example/mcp", auth_type: oauth2}
    """);
    assertYaml(
        spec(result, "mcp-server", "books").path("authentication"),
        "{oauth2: {use: imported_oauth_erp}}");
    assertThat(paths(result, Status.SKIPPED)).hasSize(3).contains("/mcp_servers/own");
    assertThat(result.toString())
        .doesNotContain("hunter2")
        .contains("https://idp.example/token", "OUTBOUND_CA_FILE", "tls: {use", "not /erp/mcp");
  }

  @Test
  void sseBasicAndExtraHeadersAreImportedAndAnUnderscoreIsNamed() throws Exception {
    LiteLlmImport result =
        read(
            """
            general_settings: {master_key: os.environ/MASTER}
            mcp_servers:
              old: {url: "https://a.example/sse", transport: sse, auth_type: basic, auth_value: os.environ/LOGIN}
              open: {url: "https://a.example/my_mcp", extra_headers: [x-trace], available_on_public_internet: true}
              inner: {url: "https://a.example/mcp", available_on_public_internet: false}
              compose: {url: "http://my_tools:8000/mcp"}
            """);

    assertYaml(
        spec(result, "mcp-server", "old"),
        "{transport: http, prefix: old-, url: 'https://a.example/sse', authentication: {basic: {use: login}}}");
    assertThat(paths(result, Status.SKIPPED))
        .containsExactly("/mcp_servers/inner/available_on_public_internet", "/mcp_servers/compose");
    assertThat(result.toString())
        .contains("tool:open-*:call", "underscore in its host", "passes on no header")
        .doesNotContain("tool:inner-");
  }
}
