package io.signalbox.agents.model.provider;

import com.typesafe.config.Config;
import java.util.Optional;

/** OpenAI, or any server that implements its chat completions API. */
record OpenAiDescriptor() implements ProviderDescriptor {
  @Override
  public String kind() {
    return "openai";
  }

  @Override
  public Optional<ProviderConfig> configure(Config settings) {
    ProviderSettings endpoint = ProviderSettings.from(settings, "OPENAI_API_KEY");
    String host = endpoint.baseUrl().getHost();
    // Compatible servers on other hosts often need no key.
    boolean requiresKey = OpenAiFormat.isOpenAi(host);
    return Optional.of(
        new ProviderConfig(endpoint, OpenAiFormat.forHost(host), requiresKey, Optional.empty()));
  }
}
