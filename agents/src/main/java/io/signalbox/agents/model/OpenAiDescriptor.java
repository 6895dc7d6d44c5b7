package io.signalbox.agents.model;

import com.typesafe.config.Config;
import java.util.Optional;

/** OpenAI, or any server that implements its chat completions API. */
record OpenAiDescriptor() implements ProviderDescriptor {
  @Override
  public String kind() {
    return "openai";
  }

  @Override
  public Optional<Supply> configure(Config settings) {
    ProviderSettings endpoint = ProviderSettings.from(settings, "OPENAI_API_KEY");
    String host = endpoint.baseUrl().getHost();
    // Compatible servers on other hosts often need no key.
    boolean requiresKey = OpenAiFormat.isOpenAi(host);
    return Optional.of(new Supply(endpoint, OpenAiFormat.at(host), requiresKey, Optional.empty()));
  }
}
