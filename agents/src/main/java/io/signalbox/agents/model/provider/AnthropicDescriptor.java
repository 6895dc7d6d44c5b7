package io.signalbox.agents.model.provider;

import com.typesafe.config.Config;
import java.util.Optional;

/** Anthropic's Messages API. */
record AnthropicDescriptor() implements ProviderDescriptor {
  @Override
  public String kind() {
    return "anthropic";
  }

  @Override
  public Optional<ProviderConfig> configure(Config settings) {
    ProviderSettings endpoint = ProviderSettings.from(settings, "ANTHROPIC_API_KEY");
    return Optional.of(new ProviderConfig(endpoint, new AnthropicFormat(), true, Optional.empty()));
  }
}
