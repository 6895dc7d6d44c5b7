package io.signalbox.agents.model.provider;

import com.typesafe.config.Config;
import java.util.Optional;
import java.util.Set;

/** An Ollama server, which needs no API key. */
record OllamaDescriptor() implements ProviderDescriptor {
  @Override
  public String kind() {
    return "ollama";
  }

  @Override
  public Optional<ProviderConfig> configure(Config settings) {
    ProviderSettings endpoint = ProviderSettings.from(settings, "OLLAMA_API_KEY");
    return Optional.of(new ProviderConfig(endpoint, new OllamaFormat(), false, Optional.empty()));
  }

  /** The default address is on loopback, which the egress rules would otherwise refuse. */
  @Override
  public Set<String> publicHosts(Config settings) {
    return Set.of();
  }
}
