package io.signalbox.agents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.model.provider.ModelPrice;
import io.signalbox.agents.model.provider.ModelsSettings;
import io.signalbox.agents.session.SessionSettings;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AgentsSettingsTest {

  private static AgentsSettings with(String overrides) {
    return AgentsSettings.from(
        ConfigFactory.parseString(overrides).withFallback(ConfigFactory.load()).resolve(),
        Optional.empty(),
        List.of());
  }

  @Test
  void theDefaultsAreAsDocumented() {
    AgentsSettings settings = with("");
    assertThat(settings.sessions())
        .isEqualTo(
            new SessionSettings(
                100,
                Duration.ofMinutes(2),
                Duration.ofMinutes(90),
                4,
                Duration.ofMillis(500),
                Duration.ofSeconds(30)));
    ModelsSettings models = settings.models();
    assertThat(models.maxInFlight()).isEqualTo(4096);
    assertThat(models.maxAnswerBytes()).isEqualTo(192L << 20);
    assertThat(Objects.requireNonNull(models.providers().get("anthropic")).settings().keyVariable())
        .isEqualTo("ANTHROPIC_API_KEY");
    assertThat(Objects.requireNonNull(models.providers().get("ollama")).settings().timeout())
        .isEqualTo(Duration.ofMinutes(10));
  }

  @Test
  void everyKeyIsRead() {
    AgentsSettings settings =
        with(
            """
            signalbox.agents.sessions {
              max-queue = 7, passivate-after = 1s, model-timeout = 2s
              retries = 3, retry-base = 4ms, retry-max = 5s
            }
            signalbox.agents.models {
              max-in-flight = 6, max-answer-bytes = 2 KiB
              openai { base-url = "http://127.0.0.1:1/v1", api-key = hush-hush, timeout = 7s }
              anthropic { base-url = "http://127.0.0.1:2/v1", api-key = a, timeout = 8s }
              ollama { base-url = "http://127.0.0.1:3", api-key = o, timeout = 9s }
              prices { "openai/gpt-5.1-mini" { input = 0.25, output = 2 } }
            }
            """);
    assertThat(settings.sessions())
        .isEqualTo(
            new SessionSettings(
                7,
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                3,
                Duration.ofMillis(4),
                Duration.ofSeconds(5)));
    ModelsSettings models = settings.models();
    assertThat(models.maxInFlight()).isEqualTo(6);
    assertThat(models.maxAnswerBytes()).isEqualTo(2048);
    assertThat(Objects.requireNonNull(models.providers().get("openai")).settings().baseUrl())
        .isEqualTo(URI.create("http://127.0.0.1:1/v1"));
    assertThat(Objects.requireNonNull(models.providers().get("openai")).settings().apiKey())
        .contains("hush-hush");
    assertThat(Objects.requireNonNull(models.providers().get("openai")).settings().timeout())
        .isEqualTo(Duration.ofSeconds(7));
    assertThat(
            Objects.requireNonNull(models.providers().get("anthropic"))
                .settings()
                .baseUrl()
                .getPort())
        .isEqualTo(2);
    assertThat(
            Objects.requireNonNull(models.providers().get("ollama")).settings().baseUrl().getPort())
        .isEqualTo(3);
    assertThat(models.prices().byModel())
        .containsExactly(Map.entry("openai/gpt-5.1-mini", new ModelPrice(0.25, 2)));
    assertThat(settings.toString()).doesNotContain("hush-hush");
  }

  @Test
  void invalidSettingsAreRefused() {
    assertThatThrownBy(() -> with("signalbox.agents.sessions.max-queue = 0"))
        .hasMessageContaining("max-queue");
    assertThatThrownBy(() -> with("signalbox.agents.sessions.retries = 99"))
        .hasMessageContaining("retries");
    assertThatThrownBy(() -> with("signalbox.agents.sessions.retry-max = 1ms"))
        .hasMessageContaining("retry-max");
    assertThatThrownBy(() -> with("signalbox.agents.sessions.passivate-after = 0s"))
        .hasMessageContaining("passivate-after");
    assertThatThrownBy(() -> with("signalbox.agents.models.max-in-flight = 0"))
        .hasMessageContaining("max-in-flight");
    assertThatThrownBy(() -> with("signalbox.agents.models.max-answer-bytes = 1"))
        .hasMessageContaining("max-answer-bytes");
    assertThatThrownBy(() -> with("signalbox.agents.models.openai.base-url = \"ftp://x\""))
        .hasMessageContaining("base-url");
    assertThatThrownBy(
            () -> with("signalbox.agents.models.prices { \"a/b\" { input = -1, output = 1 } }"))
        .hasMessageContaining("price");
    assertThatThrownBy(() -> with("signalbox.agents.models.openai.timeout = 0s"))
        .hasMessageContaining("timeout");
  }
}
