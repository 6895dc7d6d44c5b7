package io.signalbox.agents.model;

import com.typesafe.config.Config;
import java.util.Optional;

/** Mistral, through its variant of the chat completions API. */
record MistralDescriptor() implements ProviderDescriptor {
  @Override
  public String kind() {
    return "mistral";
  }

  @Override
  public Optional<Supply> configure(Config settings) {
    ProviderSettings endpoint = ProviderSettings.from(settings, "MISTRAL_API_KEY");
    return Optional.of(
        new Supply(
            endpoint, new OpenAiFormat(OpenAiFormat.Dialect.MISTRAL), true, Optional.empty()));
  }
}
