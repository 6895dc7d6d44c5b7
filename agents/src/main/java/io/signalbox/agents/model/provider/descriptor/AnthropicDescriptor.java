package io.signalbox.agents.model.provider.descriptor;

import com.typesafe.config.Config;
import io.signalbox.protocol.llm.ModelApi;
import java.util.List;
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
    return Optional.of(
        new ProviderConfig(endpoint, _ -> List.of(ModelApi.ANTHROPIC), true, Optional.empty()));
  }
}
