package io.signalbox.agents.model.provider;

import com.typesafe.config.Config;
import java.util.Optional;

/** Google Gemini, through its OpenAI-compatible API. */
record GeminiDescriptor() implements ProviderDescriptor {
  @Override
  public String kind() {
    return "gemini";
  }

  @Override
  public Optional<ProviderConfig> configure(Config settings) {
    ProviderSettings endpoint = ProviderSettings.from(settings, "GEMINI_API_KEY");
    return Optional.of(
        new ProviderConfig(
            endpoint, new OpenAiFormat(OpenAiFormat.Dialect.GEMINI), true, Optional.empty()));
  }
}
