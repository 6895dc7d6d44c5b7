package io.signalbox.agents.model.provider;

import com.typesafe.config.Config;
import java.util.Optional;

/** Mistral, through its variant of the chat completions API. */
record MistralDescriptor() implements ProviderDescriptor {
  @Override
  public String kind() {
    return "mistral";
  }

  @Override
  public Optional<ProviderConfig> configure(Config settings) {
    ProviderSettings endpoint = ProviderSettings.from(settings, "MISTRAL_API_KEY");
    return Optional.of(
        new ProviderConfig(
            endpoint, new OpenAiFormat(OpenAiFormat.Dialect.MISTRAL), true, Optional.empty()));
  }
}
