package io.signalbox.protocol.model;

import io.signalbox.protocol.llm.ModelApi;
import java.util.List;
import java.util.stream.Stream;

/** Resolves model names that clients write without a provider. */
public final class ModelNames {
  private ModelNames() {}

  /**
   * Returns what a name can mean, as {@code provider/model}. The model's own vendor comes first. A
   * client of OpenAI's APIs has a second candidate, for a gateway that has no credentials for that
   * vendor and reaches its models through the provider {@code openai}.
   */
  public static List<String> candidates(ModelApi clientApi, String name) {
    if (name.indexOf('/') >= 0) {
      return List.of(name);
    }
    String ofApi =
        switch (clientApi) {
          case ANTHROPIC, GEMINI, BEDROCK, OLLAMA -> clientApi.id();
          default -> "openai";
        };
    String vendor =
        name.startsWith("claude-") ? "anthropic" : name.startsWith("gemini-") ? "gemini" : ofApi;
    var providers = Stream.of(vendor, ofApi.equals("openai") ? ofApi : vendor).distinct();
    return providers.map(provider -> provider + "/" + name).toList();
  }
}
