package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.secrets.TestSecrets;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.connection.CloudAccess;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.connection.ProviderDefinition;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.connection.TenantConnectionSource;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how stored providers are resolved, priced, checked and probed. */
@Timeout(60)
class StoredProvidersTest {
  private static final EgressSettings LOCAL =
      new EgressSettings(List.of("*"), List.of(), true, Set.of());
  private static final EgressSettings PUBLIC =
      new EgressSettings(List.of("*"), List.of(), false, Set.of());
  private static final String ANSWER =
      "{\"choices\": [{\"finish_reason\": \"stop\", \"message\": {\"content\": \"hi\"}}]}";

  private final StubProviderServer server = new StubProviderServer();
  private final Map<String, TenantConnections> tenants = new ConcurrentHashMap<>();
  private final SecretStore secrets =
      TestSecrets.of(
          Map.of(),
          TenantConnectionSource.of(it -> tenants.getOrDefault(it, TenantConnections.NONE)));

  @AfterEach
  void stop() {
    server.close();
  }

  private ProviderDefinition provider(String name, String kind, String path, String secret) {
    return new ProviderDefinition(
        name,
        kind,
        Optional.of(server.at(path).toString()),
        Optional.of(secret).filter(it -> !it.isEmpty()),
        List.of(),
        Map.of(),
        Map.of(),
        Map.of(),
        CloudAccess.NONE,
        UpstreamAccess.NONE);
  }

  private void store(ProviderDefinition provider, String key) {
    StoredSecret secret =
        new StoredSecret("1", Optional.of(new SecretValue(key)), List.of(), Optional.empty());
    tenants.put(
        "acme", new TenantConnections(Map.of("key", secret), Map.of(provider.name(), provider)));
  }

  private ModelDispatcher dispatcher(String settings, EgressSettings egress) {
    return ModelDispatcher.of(
        ModelsSettings.from(ProviderCalls.settings(settings)),
        egress,
        TestSecrets.upstreams(secrets));
  }

  private NodeConnectionDirectory directory(EgressSettings egress) {
    return new NodeConnectionDirectory(
        ModelsSettings.from(ProviderCalls.settings("")),
        dispatcher("", egress).providers(),
        secrets,
        new EgressGuard(egress));
  }

  private static ProviderResult<ObjectNode> ask(
      ModelDispatcher models, String tenant, String model) {
    ProviderCall call =
        ProviderCalls.call(
            model, ModelApi.CHAT, "{'messages': [{'role': 'user', 'content': 'hi'}]}");
    return models.forward(
        new ProviderCall(
            tenant,
            Deployment.direct(model),
            call.request(),
            call.identity(),
            call.timeouts(),
            call.live()));
  }

  private static ModelAnswer.Failed failure(ProviderResult<ObjectNode> result) {
    return ProviderCalls.failed(result).failure();
  }

  private ConnectionDirectory.TestResult probe(String kind, String path) {
    store(provider("own", kind, path, "key"), "the-stored-key");
    return directory(LOCAL).test("acme", "own", Optional.empty()).orElseThrow();
  }

  @Test
  void aStoredProviderInheritsNoKeyAndBelongsToOneTenant() {
    ModelDispatcher models = dispatcher("openai.api-key = the-operators-key", LOCAL);
    store(provider("own", "openai", "/v1", ""), "unused");
    server.willAnswer(200, ANSWER);

    ProviderCalls.answered(ask(models, "acme", "own/m"));

    assertThat(server.got.remove().headers()).doesNotContainKey("Authorization");
    assertThat(failure(ask(models, "globex", "own/m")).status()).isEqualTo(404);
  }

  @Test
  void aProviderInTheSettingsTakesPrecedence() {
    store(provider("openai", "openai", "/stored", "key"), "the-stored-key");
    server.willAnswer(200, ANSWER);

    ask(dispatcher("openai.base-url = \"" + server.at("/file") + "\"", LOCAL), "acme", "openai/m");

    assertThat(server.got.remove().path()).startsWith("/file");
  }

  @Test
  void aCallInFlightSurvivesTheDeletionOfItsProvider() throws Exception {
    ModelDispatcher models = dispatcher("", LOCAL);
    store(provider("own", "openai", "/v1", "key"), " the-stored-key ");
    var call = Blocking.runOnVirtualThread(() -> ask(models, "acme", "own/m"));
    assertThat(server.got.take().headers()).containsEntry("Authorization", "Bearer the-stored-key");

    tenants.clear();
    assertThat(failure(ask(models, "acme", "own/m")).status()).isEqualTo(404);
    server.willAnswer(200, ANSWER);

    ProviderCalls.answered(call.get());
  }

  @Test
  void aKeyThatIsMissingOrIllegalInAHeaderIsNotSent() {
    ModelDispatcher models = dispatcher("", LOCAL);
    store(provider("own", "openai", "/v1", "key"), "first-line\nsecond-line");
    assertThat(failure(ask(models, "acme", "own/m")).detail())
        .contains("line break")
        .doesNotContain("first-line");
    store(provider("own", "openai", "/v1", "absent"), "unused");
    assertThat(failure(ask(models, "acme", "own/m")).errorCode())
        .isEqualTo(ErrorCode.SECRET_MISSING);
    assertThat(server.got).isEmpty();
  }

  @Test
  void theEgressRulesApplyEvenIfTheSettingsTrustTheSameAddress() {
    ProviderDefinition provider = provider("own", "openai", "/v1", "");
    store(provider, "unused");
    String trusted = "providers.file.base-url = \"" + server.at("/v1") + "\"";

    assertThat(failure(ask(dispatcher(trusted, PUBLIC), "acme", "own/m")).errorCode())
        .isEqualTo(ErrorCode.EGRESS_DENIED);
    String remedy = "signalbox.agents.tools.egress.loopback = allowed";
    assertThat(directory(PUBLIC).findEgressRefusal(provider).orElseThrow()).contains(remedy);
    for (Optional<String> model : List.of(Optional.<String>empty(), Optional.of("m"))) {
      assertThat(directory(PUBLIC).test("acme", "own", model).orElseThrow().message())
          .contains(remedy);
    }
    assertThat(directory(ProviderCalls.NOWHERE).findEgressRefusal(provider).orElseThrow())
        .contains("egress.hosts += \"127.0.0.1\"");
    assertThat(directory(LOCAL).findEgressRefusal(provider)).isEmpty();
    assertThat(server.got).isEmpty();
  }

  @Test
  void theModelsThatAProviderListsAreOfferedWithAChatModelFirst() {
    ProviderResolver providers = dispatcher("", LOCAL).providers();
    store(provider("work", "openai", "/v1", ""), "unused");
    server.willAnswer(
        200, "{\"data\": [{\"id\": \"a\"}, {\"id\": \"babbage-002\"}, {\"id\": \"gpt-5-mini\"}]}");
    assertThat(providers.prices().forTenant("acme").find("work/gpt-5-mini")).isPresent();
    assertThat(providers.listedModels("acme"))
        .containsExactly("work/gpt-5-mini", "work/babbage-002", "work/a");
    assertThat(providers.listedModels("globex")).isEmpty();
  }

  @Test
  void thePriceListStandsInOnlyForAVendorThatListsNothing() {
    ProviderResolver providers = dispatcher("", LOCAL).providers();
    server.willAnswer(500, "{}").willAnswer(500, "{}");
    store(provider("openai", "openai", "/v1", ""), "unused");
    assertThat(providers.listedModels("acme")).contains("openai/gpt-5-mini");
    store(provider("work", "openai", "/v1", ""), "unused");
    assertThat(providers.listedModels("acme")).isEmpty();
  }

  @Test
  void aPriceForAllModelsListsThoseThatTheProviderOffers() throws Exception {
    String json =
        """
        {"name": "own", "kind": "openai", "baseUrl": "%s", "apis": [],
         "prices": {"*": {"input": 1, "output": 2}}}
        """
            .formatted(server.at("/v1"));
    store(Json.MAPPER.readValue(json, ProviderDefinition.class), "unused");
    server.willAnswer(200, "{\"data\": [{\"id\": \"small\"}]}").willAnswer(500, "{}");
    ProviderResolver providers = dispatcher("", LOCAL).providers();

    assertThat(providers.listedModels("acme")).contains("own/small");
    assertThat(providers.listedModels("acme")).as("from the cache").contains("own/small");
    assertThat(dispatcher("", LOCAL).providers().listedModels("acme"))
        .as("after a failure")
        .containsExactly("own/*");
  }

  @Test
  void aKindSaysWhatItLacks() {
    Function<String, List<String>> pointers =
        kind ->
            directory(LOCAL)
                .validate(
                    new ProviderDefinition(
                        "p",
                        kind,
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        CloudAccess.NONE,
                        UpstreamAccess.NONE))
                .stream()
                .map(ValidationError::pointer)
                .toList();
    assertThat(pointers.apply("azure")).containsExactly("/baseUrl");
    assertThat(pointers.apply("anthropic")).containsExactly("/apiKeySecret");
    assertThat(pointers.apply("ollama")).isEmpty();
    assertThat(pointers.apply("vertex")).containsExactly("/project");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "openai|/v1|/v1/models|{\"data\": [{\"id\": \"m\"}]}",
        "anthropic|/v1|/v1/models?limit=1000|{\"data\": [{\"id\": \"m\"}]}",
        "gemini|/v1beta/openai|/v1beta/openai/models|{\"data\": [{\"id\": \"models/m\"}]}",
        "azure|/|/openai/v1/models|{\"data\": [{\"id\": \"m\"}]}",
        "ollama|/|/api/tags|{\"models\": [{\"name\": \"m\"}]}"
      })
  void theTestListsModels(String kind, String base, String path, String body) {
    server.willAnswer(200, body);
    assertThat(probe(kind, base).models()).containsExactly("m");
    assertThat(server.got.remove().path()).isEqualTo(path);
  }

  @Test
  void theTestExplainsAWrongKeyWithoutRepeatingIt() {
    server.willAnswer(401, "{\"error\": {\"message\": \"Wrong: the-stored-key\"}}");
    assertThat(probe("openai", "/v1").message())
        .contains("rejected the key")
        .doesNotContain("the-stored-key");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/v1/chat/completions"})
  void theTestFindsTheRightPath(String wrong) {
    server.willAnswer(404, "").willAnswer(200, "{\"data\": []}");
    assertThat(probe("openai", wrong).message())
        .contains("set baseUrl to " + server.at("/v1") + ".");
  }

  @Test
  void theTestExplainsAServerThatIsSilentOrStopped() throws Exception {
    store(provider("own", "openai", "/v1", ""), "unused");
    ProviderEndpoint endpoint = dispatcher("", LOCAL).providers().find("acme", "own").orElseThrow();
    ProviderProbe probe =
        new ProviderProbe("acme", endpoint, new EgressGuard(LOCAL), Duration.ofMillis(200));
    server.willAnswer(0, "");
    assertThat(probe.run(Optional.empty()).message()).contains("did not answer within");
    server.close();
    assertThat(probe("openai", "/v1").message()).contains("cannot be reached", "is running");
  }

  @Test
  void aProviderInTheSettingsAuthenticatesAndPassesNothingOn() {
    store(provider("other", "openai", "/v1", ""), "the-token");
    String settings =
        "openai { base-url = \"%s\", authentication.bearer.use = key }, providers { own.authentication.bearer.use = key, plain {} }"
            .formatted(server.at("/v1"));
    ModelDispatcher models = dispatcher(settings, LOCAL);
    for (String name : List.of("openai", "own", "plain")) {
      server.willAnswer(200, ANSWER);
      ProviderCalls.answered(ask(models, "acme", name + "/m"));
      assertThat(server.got.remove().headers().toString().contains("Bearer the-token"))
          .as(name)
          .isEqualTo(!name.equals("plain"));
    }
    failure(ask(models, "globex", "own/m"));
    assertThat(server.got).isEmpty();
    assertThatThrownBy(() -> dispatcher(settings + ", openai.api-key = a-key", LOCAL))
        .hasMessageContaining("both authentication and a key");
    assertThatThrownBy(() -> dispatcher(settings + ", providers.own.tls.use = key", LOCAL))
        .hasMessage("providers.own.tls needs an https address");
  }

  @Test
  void anUnusableCertificateIsNotTheCallersFault() {
    store(provider("other", "openai", "/v1", ""), "not a certificate");
    String url = server.at("/v1").toString().replace("http:", "https:");
    var models = dispatcher("providers.own { base-url = \"" + url + "\", tls.use = key }", LOCAL);
    var failed = failure(ask(models, "acme", "own/m"));
    assertThat(failed.status()).isEqualTo(502);
    assertThat(failed.toString()).contains("The secret 'key' holds no");
  }
}
