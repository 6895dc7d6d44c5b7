package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.secrets.TestSecrets;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModelDispatcherTest {
  private static final EgressSettings NOWHERE =
      new EgressSettings(List.of("models.example"), List.of(), false, Set.of());
  private static final ModelDispatcher MODELS = models("");

  private static ModelDispatcher models(String key) {
    return ModelDispatcher.of(
        ModelsSettings.from(
            ConfigFactory.parseString(
                    """
                    openai { base-url = "https://api.openai.com/v1", api-key = "%s" }
                    anthropic { base-url = "https://api.anthropic.com/v1", api-key = "" }
                    """
                        .formatted(key))
                .withFallback(ConfigFactory.load().getConfig("signalbox.agents.models"))),
        NOWHERE,
        TestSecrets.upstreams(TestSecrets.none()));
  }

  @Test
  void egressRulesApplyToProviders() {
    var answer =
        (ModelAnswer.Failed)
            ProviderCalls.generate(
                models("a-key"),
                ModelRequestFixtures.request(
                    ModelRequestFixtures.agent("openai/m", Optional.empty())));
    assertThat(answer.status()).isEqualTo(403);
    assertThat(answer.detail())
        .contains("egress: nothing was sent: api.openai.com is not among")
        .contains("signalbox.agents.tools.egress.hosts");
    assertThat(answer.retryable()).isFalse();
  }

  private static ModelAnswer.Failed refused(String model) {
    return (ModelAnswer.Failed)
        ProviderCalls.generate(
            MODELS,
            ModelRequestFixtures.request(ModelRequestFixtures.agent(model, Optional.empty())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "gpt-5", "/gpt-5", "openai/", "grok/4", "OpenAI/gpt-5"})
  void anUnknownModelIsRefusedWithTheValidNames(String name) {
    assertThat(refused(name).status()).isEqualTo(422);
    assertThat(refused(name).detail())
        .contains("the provider is one of [", "a2a", "anthropic", "openai", "scripted");
  }

  @ParameterizedTest
  @ValueSource(strings = {"gpt-5", "openai/", "grok/4", "scripted/x"})
  void aRequestForAnUnknownModelListsTheProvidersThatCanServeIt(String name) {
    var failed =
        ProviderCalls.failed(MODELS.forward(ProviderCalls.call(name, ModelApi.CHAT, "{}")))
            .failure();
    assertThat(failed.status()).isEqualTo(404);
    assertThat(failed.detail())
        .contains("\"" + name + "\" was not found", "anthropic")
        .doesNotContain("scripted]", "a2a");
  }

  @Test
  void aMissingKeyNamesItsEnvironmentVariable() {
    assertThat(refused("openai/gpt-5").detail()).contains("OPENAI_API_KEY");
    assertThat(refused("anthropic/claude-sonnet-4-5").detail()).contains("ANTHROPIC_API_KEY");
    assertThat(refused("openai/gpt-5").retryable()).isFalse();
  }

  @Test
  void aBusyTenantDoesNotDelayAnother() throws InterruptedException {
    BlockingQueue<String> begun = new LinkedBlockingQueue<>();
    Semaphore ends = new Semaphore(0);
    ModelClient slow =
        request -> {
          begun.add(request.tenant());
          ends.acquireUninterruptibly();
          return new ModelAnswer.Failed(500, "over");
        };
    ModelDispatcher models =
        new ModelDispatcher(Map.of("slow", slow), ProviderCalls.dispatcher("").providers(), 2);
    List<Thread> calls = new ArrayList<>();
    for (String tenant : List.of("many", "many", "many", "many", "many", "few")) {
      ModelRequest request =
          ModelRequestFixtures.request(
              tenant, ModelRequestFixtures.agent("slow/m", Optional.empty()), 1, List.of());
      Thread call = Thread.ofVirtual().start(() -> ProviderCalls.generate(models, request));
      calls.add(call);
      while (!call.getState().name().endsWith("WAITING")) {
        Thread.onSpinWait();
      }
    }
    ends.release(2);
    assertThat(List.of(begun.take(), begun.take(), begun.take(), begun.take()))
        .containsExactlyInAnyOrder("many", "many", "many", "few");
    ends.release(4);
    for (Thread call : calls) {
      call.join();
    }
  }

  @Test
  void toolNamesAreTranslatedWithoutCollisions() {
    String tail = "x".repeat(80);
    ToolNameMapping names =
        ToolNameMapping.of(List.of("a.b", "a_b", "a b", "é", tail + "1", tail + "2"));
    assertThat(names.toWire()).hasSize(6);
    assertThat(names.fromWire()).hasSize(6);
    assertThat(names.fromWire().keySet()).allMatch(wire -> wire.matches("[a-zA-Z0-9_-]{1,64}"));
    names.toWire().forEach((name, wire) -> assertThat(names.toolName(wire)).isEqualTo(name));
    assertThat(names.toolName("unknown")).isEqualTo("unknown");
  }
}
