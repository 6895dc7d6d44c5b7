package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.run.Usage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ProviderRegistryTest {
  private static final EgressSettings DENY_ALL =
      new EgressSettings(List.of(), List.of(), false, Set.of());
  private static final ProviderRegistry REGISTRY =
      ProviderRegistry.BUILT_IN.with(new AcmeDescriptor());

  /** A provider with its own request format, authentication header and stream format. */
  private record AcmeDescriptor() implements ProviderDescriptor {
    @Override
    public String kind() {
      return "acme";
    }

    @Override
    public Optional<String> defaultBaseUrl() {
      return Optional.of("https://api.acme.example");
    }

    @Override
    public Optional<ProviderConfig> configure(Config settings) {
      ProviderSettings endpoint = ProviderSettings.from(settings, "ACME_API_KEY");
      return Optional.of(new ProviderConfig(endpoint, new AcmeFormat(), true, Optional.empty()));
    }
  }

  private record AcmeFormat() implements ProviderFormat {
    @Override
    public String path(String model) {
      return "/generate/" + model;
    }

    @Override
    public Map<String, String> headers(Optional<String> key) {
      return Map.of("x-acme-key", key.orElseThrow());
    }

    @Override
    public ObjectNode requestBody(ObjectNode chat) {
      return Json.object().put("prompt", chat.at("/messages/0/content").asText());
    }

    @Override
    public ProviderResponse parseResponse(JsonNode body) {
      return new ProviderResponse(
          body.path("output").asText(),
          Optional.empty(),
          List.of(),
          Optional.of(ProviderResponse.FinishReason.STOP),
          new Usage(1, 2, 3, 0),
          Optional.empty(),
          body);
    }

    @Override
    public StreamAssembler newStreamAssembler() {
      return new AcmeAssembler();
    }
  }

  private static final class AcmeAssembler implements StreamAssembler {
    private final ObjectNode response = Json.object();
    private boolean ended;

    @Override
    public boolean accept(ObjectNode chunk, StreamedOutput output) {
      StreamAssembler.appendFields(response, chunk, "output");
      output.add(chunk.path("output").asText(), "");
      ended |= chunk.path("last").asBoolean();
      return false;
    }

    @Override
    public boolean isIncomplete() {
      return !response.isEmpty() && !ended;
    }

    @Override
    public ObjectNode response() {
      return response;
    }
  }

  /** Reads the settings without environment variables, which could name other addresses. */
  private static ModelsSettings settings(String overrides) {
    return settings(overrides, Map.of());
  }

  private static ModelsSettings settings(String overrides, Map<String, String> environment) {
    Config shipped =
        ConfigFactory.defaultReferenceUnresolved()
            .withOnlyPath("signalbox.agents.models")
            .resolve(ConfigResolveOptions.noSystem())
            .getConfig("signalbox.agents.models");
    return ModelsSettings.from(
        ConfigFactory.parseString(overrides).withFallback(shipped), REGISTRY, environment);
  }

  private static Set<String> trusted(String overrides) {
    return settings(overrides).withTrustedProviders(DENY_ALL).trusted();
  }

  @Test
  void aRegisteredProviderIsCalledInItsOwnFormatAndStreams() throws InterruptedException {
    try (StubProviderServer server = new StubProviderServer()) {
      server.willAnswer(
          200, "data: {\"output\":\"Hel\"}\n\ndata: {\"output\":\"lo\",\"last\":true}\n\n");
      ModelDispatcher models =
          ModelDispatcher.of(
              settings("acme { base-url = \"%s\", api-key = k }".formatted(server.at("/v2"))),
              DENY_ALL);
      ObjectNode request = Json.object();
      request.putArray("messages").addObject().put("role", "user").put("content", "Hi");
      StreamedOutput output = new StreamedOutput();
      ModelTimeouts pace = new ModelTimeouts(Optional.empty(), Optional.empty(), Optional.empty());

      ModelAnswer answer =
          models.complete("tenant", "acme/small", request, Optional.of(output), pace);

      assertThat(answer).isInstanceOf(ModelAnswer.Text.class);
      assertThat(
              ((ModelAnswer.Text) answer)
                  .attached()
                  .orElseThrow()
                  .at("/choices/0/message/content")
                  .asText())
          .isEqualTo("Hello");
      assertThat(output.text()).isEqualTo("Hello");
      StubProviderServer.Got received = server.got.take();
      assertThat(received.path()).isEqualTo("/v2/generate/small");
      assertThat(received.headers()).containsEntry("x-acme-key", "k");
      assertThat(received.body().path("prompt").asText()).isEqualTo("Hi");
    }
  }

  @Test
  void aProviderWithoutABlockGetsGenericSettingsAndItsKeyFromTheEnvironment() {
    ModelsSettings configured =
        settings(
            "providers.second.kind = acme", Map.of("ACME_API_KEY", "k", "MISTRAL_API_KEY", "m"));

    ProviderSettings acme = endpoint(configured, "acme");
    assertThat(acme.baseUrl()).hasHost("api.acme.example");
    assertThat(acme.timeout()).hasMinutes(2);
    assertThat(acme.apiKey()).contains("k");
    assertThat(endpoint(configured, "second").apiKey()).isEmpty();
    assertThat(endpoint(configured, "mistral").apiKey()).isEmpty();
  }

  private static ProviderSettings endpoint(ModelsSettings settings, String name) {
    return Optional.ofNullable(settings.providers().get(name)).orElseThrow().settings();
  }

  @Test
  void aProviderWithNeitherABlockNorAnAddressIsRejected() {
    assertThatThrownBy(() -> ProviderDefaults.of("acme", Optional.empty()))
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
            "api.acme.example",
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
                acme.base-url = "http://proxy.example:8000"
                providers.second.base-url = "https://api.acme.example/openai"
                """))
        .contains("proxy.example:8000")
        .doesNotContain("api.acme.example:443");
  }

  @Test
  void anAdditionalProviderInheritsSettingsButNotCredentials() {
    ModelsSettings configured =
        settings("acme { api-key = k, timeout = 7s }, providers.second.kind = acme");
    ProviderSettings second =
        Optional.ofNullable(configured.providers().get("second")).orElseThrow().settings();
    assertThat(second.timeout()).hasSeconds(7);
    assertThat(second.apiKey()).isEmpty();
  }

  @Test
  void unknownAndDuplicateKindsAreRejected() {
    assertThatThrownBy(() -> settings("providers.second.kind = other"))
        .hasMessageContaining(REGISTRY.kinds().toString());
    assertThatThrownBy(() -> REGISTRY.with(new AcmeDescriptor()))
        .hasMessageContaining("already registered");
  }
}
