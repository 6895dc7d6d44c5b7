package io.signalbox.agents.model.provider.descriptor;

import com.typesafe.config.Config;
import io.signalbox.formats.chat.ChatDialect;
import java.util.Optional;

/** OpenAI, or any server that implements its APIs. */
record OpenAiDescriptor() implements ProviderDescriptor {
  @Override
  public String kind() {
    return "openai";
  }

  @Override
  public Optional<ProviderConfig> configure(Config settings) {
    ProviderSettings endpoint = ProviderSettings.from(settings, "OPENAI_API_KEY");
    OpenAiAdapter adapter = OpenAiAdapter.forHost(endpoint.baseUrl().getHost());
    // Compatible servers on other hosts often need no key.
    boolean requiresKey = adapter.dialect() == ChatDialect.OPENAI;
    return Optional.of(new ProviderConfig(endpoint, adapter, requiresKey, Optional.empty()));
  }
}
