package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import io.signalbox.agents.model.provider.descriptor.ProviderAdapter;
import io.signalbox.agents.model.provider.descriptor.ProviderConfig;
import io.signalbox.agents.model.provider.descriptor.ProviderDefaults;
import io.signalbox.agents.model.provider.descriptor.ProviderDescriptor;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.agents.model.provider.descriptor.ProviderRegistry;
import io.signalbox.agents.model.provider.descriptor.ProviderSettings;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.secrets.TestSecrets;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.RawJson;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ProviderRegistryTest {
  private static final EgressSettings DENY_ALL =
      new EgressSettings(List.of(), List.of(), false, Set.of());
  private static final ProviderRegistry REGISTRY =
      ProviderRegistry.BUILT_IN.with(new ExampleDescriptor());

  /** A provider with an API per model, and its own paths, header and body. */
  private record ExampleDescriptor() implements ProviderDescriptor {
    @Override
    public String kind() {
      return "example";
    }

    @Override
    public Optional<String> defaultBaseUrl() {
      return Optional.of("https://api.models.example");
    }

    @Override
    public Optional<ProviderConfig> configure(Config settings) {
      ProviderSettings endpoint = ProviderSettings.from(settings, "EXAMPLE_API_KEY");
      return Optional.of(
          new ProviderConfig(endpoint, new ExampleAdapter(), true, Optional.empty()));
    }
  }

  private record ExampleAdapter() implements ProviderAdapter {
    @Override
    public List<ModelApi> apis(String model) {
      return List.of(model.equals("small") ? ModelApi.OLLAMA : ModelApi.CHAT);
    }

    @Override
    public URI address(ProviderSettings settings, ProviderOperation operation) {
      return settings.resolve("/generate/" + operation.model());
    }

    @Override
    public Map<String, String> headers(ProviderOperation operation, Optional<String> key) {
      return Map.of("x-example-key", key.orElseThrow());
    }

    @Override
    public RawJson adapt(ProviderOperation operation, RawJson body) {
      return body.without("model");
    }
  }

  /** Reads the settings without environment variables, which could name other addresses. */
  private static ModelsSettings settings(String overrides) {
    return settings(overrides, Map.of());
  }

  private static ModelsSettings settings(String overrides, Map<String, String> environment) {
    return ModelsSettings.from(ProviderCalls.settings(overrides), REGISTRY, environment);
  }

  private static Set<String> trusted(String overrides) {
    return settings(overrides).withTrustedProviders(DENY_ALL).trusted();
  }

  @Test
  void aRegisteredProviderIsCalledAsItsAdapterSays() throws InterruptedException {
    try (StubProviderServer server = new StubProviderServer()) {
      server.willAnswer(
          200,
          """
          {"message":{"content":"Hel"}}
          {"message":{"content":"lo"},"done":true,"done_reason":"stop"}
          """);
      ModelDispatcher models =
          ModelDispatcher.of(
              settings("example { base-url = \"%s\", api-key = k }".formatted(server.at("/v2"))),
              DENY_ALL,
              TestSecrets.upstreams(TestSecrets.none()));
      var client = new ProviderCalls.RecordingClient();
      ProviderResult<ObjectNode> result =
          models.forward(
              ProviderCalls.call(
                  "example/small",
                  ProviderCalls.request(
                      ModelApi.CHAT, "{'stream':true,'messages':[{'role':'user','content':'Hi'}]}"),
                  ModelTimeouts.NONE,
                  Optional.of(client)));

      assertThat(ProviderCalls.answered(result).body().at("/choices/0/message/content").asText())
          .isEqualTo("Hello");
      assertThat(client.all()).contains("Hel");
      StubProviderServer.Got received = server.got.take();
      assertThat(received.path()).isEqualTo("/v2/generate/small");
      assertThat(received.headers()).containsEntry("x-example-key", "k");
      assertThat(received.body().has("model")).isFalse();
      assertThat(received.body().at("/messages/0/content").asText()).isEqualTo("Hi");
    }
  }

  @Test
  void aProviderWithoutABlockGetsGenericSettingsAndItsKeyFromTheEnvironment() {
    ModelsSettings configured =
        settings(
            "providers.second.kind = example",
            Map.of("EXAMPLE_API_KEY", "k", "MISTRAL_API_KEY", "m"));

    ProviderSettings example = endpoint(configured, "example");
    assertThat(example.baseUrl()).hasHost("api.models.example");
    assertThat(example.timeout()).hasMinutes(10);
    assertThat(example.apiKey()).contains("k");
    assertThat(endpoint(configured, "second").apiKey()).isEmpty();
    assertThat(endpoint(configured, "mistral").apiKey()).isEmpty();
  }

  private static ProviderSettings endpoint(ModelsSettings settings, String name) {
    return Optional.ofNullable(settings.providers().get(name)).orElseThrow().settings();
  }

  @Test
  void aProviderWithNeitherABlockNorAnAddressIsRejected() {
    assertThatThrownBy(() -> ProviderDefaults.of("example", Optional.empty()))
        .hasMessageContaining("Override defaultBaseUrl()");
  }

  /** The list of trusted hosts is exact on purpose: each one is exempt from the egress rules. */
  @Test
  void aDefaultHostIsTrustedOnlyIfItsDescriptorOptsIn() {
    assertThat(trusted(""))
        .containsExactlyInAnyOrder(
            "127.0.0.1:11434", "bedrock-runtime.us-east-1.amazonaws.com:443");
    assertThat(settings("").publicHosts())
        .contains(
            "api.models.example",
            "api.openai.com",
            "api.anthropic.com",
            "api.mistral.ai",
            "generativelanguage.googleapis.com");
  }

  @Test
  void anAddressFromTheOperatorIsTrustedUnlessItIsAPublicHost() {
    assertThat(
            trusted(
                """
                example.base-url = "http://proxy.example:8000"
                providers.second.base-url = "https://api.models.example/openai"
                """))
        .contains("proxy.example:8000")
        .doesNotContain("api.models.example:443");
  }

  @Test
  void anAdditionalProviderInheritsSettingsButNotCredentials() {
    ModelsSettings configured =
        settings("example { api-key = k, timeout = 7s }, providers.second.kind = example");
    ProviderSettings second =
        Optional.ofNullable(configured.providers().get("second")).orElseThrow().settings();
    assertThat(second.timeout()).hasSeconds(7);
    assertThat(second.apiKey()).isEmpty();
  }

  @Test
  void unknownAndDuplicateKindsAreRejected() {
    assertThatThrownBy(() -> settings("providers.second.kind = other"))
        .hasMessageContaining(REGISTRY.kinds().toString());
    assertThatThrownBy(() -> REGISTRY.with(new ExampleDescriptor()))
        .hasMessageContaining("already registered");
  }
}
