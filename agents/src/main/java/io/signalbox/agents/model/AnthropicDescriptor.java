package io.signalbox.agents.model;

import com.typesafe.config.Config;
import java.util.Optional;

/** Anthropic's Messages API. */
record AnthropicDescriptor() implements ProviderDescriptor {
  @Override
  public String kind() {
    return "anthropic";
  }

  @Override
  public Optional<Supply> configure(Config settings) {
    ProviderSettings endpoint = ProviderSettings.from(settings, "ANTHROPIC_API_KEY");
    return Optional.of(new Supply(endpoint, new AnthropicFormat(), true, Optional.empty()));
  }
}
