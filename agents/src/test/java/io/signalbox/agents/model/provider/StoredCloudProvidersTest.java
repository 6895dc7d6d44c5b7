package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.identity.StandInCloud;
import io.signalbox.agents.model.provider.descriptor.ProviderRegistry;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.secrets.TestSecrets;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.connection.CloudAccess;
import io.signalbox.protocol.connection.ProviderDefinition;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.connection.TenantConnectionSource;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.llm.ModelApi;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the credentials of stored providers. Every identity comes from the stand-in. */
@Timeout(60)
class StoredCloudProvidersTest {
  private static final String VERTEX = "'kind':'vertex','project':'p','baseUrl':'URL',";
  private static final String ENTRA =
      "'kind':'azure','baseUrl':'URL','entra':{'tenant':'t','clientId':'c','clientSecret':'s','authority':'AUTHORITY'}";
  private static final String CLAUDE_REPLY =
      "{\"type\":\"message\",\"content\":[{\"type\":\"text\",\"text\":\"Hello\"}],\"stop_reason\":\"end_turn\"}";

  private final StubProviderServer server = new StubProviderServer();
  private final StubProviderServer entra = new StubProviderServer();
  private final Map<String, StoredSecret> secrets = new HashMap<>();
  private final StandInCloud cloud;

  StoredCloudProvidersTest(@TempDir Path home) throws IOException {
    cloud = new StandInCloud(home);
  }

  @AfterEach
  void stop() {
    server.close();
    entra.close();
    cloud.close();
    assertThat(cloud.blocked).isEmpty();
  }

  private String origin() {
    return "http://" + server.at("/").getAuthority();
  }

  private ProviderDefinition provider(String fields) {
    String json = "{'name':'own','apis':[],'prices':{}," + fields + "}";
    return Json.fromTree(
        ProviderCalls.request(
                ModelApi.CHAT,
                json.replace("URL", origin()).replace("AUTHORITY", entra.at("/").toString()))
            .body()
            .tree(),
        ProviderDefinition.class);
  }

  private void secret(String name, String value, String... origins) {
    secrets.put(
        name,
        new StoredSecret(
            "1",
            Optional.of(new SecretValue(value.replace('\'', '"'))),
            List.of(origins),
            Optional.empty()));
  }

  private ModelsSettings settings(String overrides) {
    return ModelsSettings.from(
        ProviderCalls.settings(overrides.replace("URL", '"' + origin() + '"')),
        ProviderRegistry.builtIn(cloud::environment),
        Map.of());
  }

  private ProviderResult<ObjectNode> ask(String settings, String fields) {
    TenantConnections stored = new TenantConnections(secrets, Map.of("own", provider(fields)));
    return ModelDispatcher.of(
            settings(settings),
            new EgressSettings(List.of("127.0.0.1"), List.of(), true, Set.of()),
            TestSecrets.upstreams(TestSecrets.of(Map.of(), TenantConnectionSource.of(_ -> stored))))
        .forward(
            ProviderCalls.call(
                "own/claude-sonnet-4-6",
                ModelApi.ANTHROPIC,
                "{'max_tokens':9,'messages':[{'role':'user','content':'Hi'}]}"));
  }

  private StubProviderServer.Got sent(String settings, String fields) {
    server.willAnswer(200, CLAUDE_REPLY);
    ProviderCalls.answered(ask(settings, fields));
    return server.got.remove();
  }

  private ModelAnswer.Failed refused(String settings, String fields) {
    ModelAnswer.Failed failure = ProviderCalls.failed(ask(settings, fields)).failure();
    assertThat(server.got).isEmpty();
    assertThat(entra.got).isEmpty();
    assertThat(cloud.served).isEmpty();
    return failure;
  }

  @Test
  void theCloudsFieldsAreStoredAtTheTopAndMayBeAbsent() {
    ProviderDefinition provider = provider("'kind':'bedrock','region':'eu-west-1'");
    assertThat(provider.cloud().region()).contains("eu-west-1");
    assertThat(Json.tree(provider).path("region").asText()).isEqualTo("eu-west-1");
    assertThat(provider("'kind':'openai'").cloud()).isEqualTo(CloudAccess.NONE);
  }

  @Test
  void vertexExchangesTheKeyOfAServiceAccount() {
    secret(
        "s",
        "{'type':'service_account','client_email':'robot@example.com','private_key':'%s','token_uri':'%s/token'}"
            .formatted(StandInCloud.googlePrivateKey(), cloud.url()));
    StubProviderServer.Got got = sent("", VERTEX + "'location':'eu','serviceAccountSecret':'s'");
    assertThat(got.path()).startsWith("/projects/p/locations/eu/publishers/anthropic/");
    assertThat(got.headers()).containsEntry("authorization", "Bearer service-1");
  }

  @Test
  void aKeyFileCannotNameAFileOfTheNode() throws IOException {
    secret(
        "s",
        "{'type':'external_account','token_url':'%s/token','credential_source':{'file':'%s'}}"
            .formatted(cloud.url(), cloud.write("token", StandInCloud.POD_TOKEN)));
    assertThat(refused("", VERTEX + "'serviceAccountSecret':'s'").errorCode())
        .isEqualTo(ErrorCode.SECRET_INVALID);
  }

  @Test
  void theEgressRulesApplyToTheTokenAddressOfAKeyFile() {
    secret(
        "s",
        "{'client_email':'robot@example.com','private_key':'%s','token_uri':'%s/token'}"
            .formatted(
                StandInCloud.googlePrivateKey(), cloud.url().replace("127.0.0.1", "localhost")));
    assertThat(refused("", VERTEX + "'serviceAccountSecret':'s'").errorCode())
        .isEqualTo(ErrorCode.EGRESS_DENIED);
  }

  @Test
  void bedrockIsSignedWithTheStoredAccessKeyForItsRegion() {
    secret("aws", "{'id':'OWN-ID','key':'own-key'}");
    StubProviderServer.Got got =
        sent(
            "bedrock.identity = cloud",
            "'kind':'bedrock','baseUrl':'URL/anthropic','region':'eu-west-1','accessKey':{'idSecret':'aws.id','keySecret':'aws.key'}");
    assertThat(got.headers().get("authorization"))
        .matches("AWS4-HMAC-SHA256 Credential=OWN-ID/\\d+/eu-west-1/bedrock/.*");
    assertThat(cloud.served).isEmpty();
  }

  @Test
  void foundryGetsATokenOfTheStoredApplication() {
    secret("s", "own-secret");
    entra.willAnswer(200, "{\"access_token\":\"issued\",\"expires_in\":3600}");
    StubProviderServer.Got got = sent("", ENTRA);
    assertThat(entra.got.remove().text()).contains("client_id=c", "client_secret=own-secret");
    assertThat(got.path()).isEqualTo("/anthropic/v1/messages");
    assertThat(got.headers()).containsEntry("authorization", "Bearer issued");
  }

  @Test
  void aClientSecretGoesOnlyToItsOrigins() {
    secret("s", "own-secret", origin());
    assertThat(refused("", ENTRA).detail()).contains("may be sent only to");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      'kind':'vertex','project':'p','baseUrl':'URL' | Bearer metadata-
      'kind':'azure','baseUrl':'URL'                | Bearer vm-
      'kind':'bedrock','baseUrl':'URL/anthropic'    | AWS4-HMAC-SHA256 Credential=INSTANCE/
      """)
  void theNodesIdentityNeedsTheOperatorsConsentToTheTenantAndTheAddress(
      String kind, String credential) {
    String fields = kind + ",'identity':'cloud'";
    assertThat(refused("stored-identity { tenants = [other], origins = [URL] }", fields).detail())
        .contains("stored-identity.tenants");
    assertThat(refused("stored-identity.tenants = [tenant]", fields).detail())
        .contains("stored-identity.origins");
    assertThat(
            sent("stored-identity { tenants = [tenant], origins = [URL] }", fields)
                .headers()
                .get("authorization"))
        .startsWith(credential);
  }

  @ParameterizedTest
  @CsvSource({
    "azure,https://r.services.ai.azure.com/anthropic,true",
    "azure,http://r.openai.azure.com,false",
    "azure,https://r.openai.azure.com.example.com,false",
    "bedrock,https://bedrock-mantle.eu-west-1.api.aws,true",
    "bedrock,https://bedrock-runtime.s3.amazonaws.com,false"
  })
  void onlyACloudsOwnAddressNeedsNoListing(String kind, String url, boolean isAllowed) {
    ProviderDefinition provider =
        provider("'kind':'%s','baseUrl':'%s','identity':'cloud'".formatted(kind, url));
    assertThat(
            settings("stored-identity.tenants = [tenant]")
                .stored()
                .findIdentityRefusal("tenant", provider)
                .isEmpty())
        .isEqualTo(isAllowed);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      'kind':'openai','region':'eu-west-1'                   | /region
      'kind':'anthropic','identity':'cloud'                  | /identity
      'kind':'vertex','project':'p'                          | /serviceAccountSecret
      'kind':'bedrock','apiKeySecret':'k','identity':'cloud' | /identity
      """)
  void aFieldThatDoesNotFitIsNamed(String fields, String pointer) {
    assertThat(settings("").stored().validate(provider(fields)))
        .extracting(ValidationError::pointer)
        .containsExactly(pointer);
  }
}
