package io.signalbox.agents.model.provider.descriptor;

import com.typesafe.config.Config;
import io.signalbox.formats.chat.ChatDialect;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.RawJson;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** The Gemini API, with its own protocol and its OpenAI-compatible one. */
record GeminiDescriptor() implements ProviderDescriptor {
  private static final String COMPATIBLE_SUFFIX = "/openai";

  @Override
  public String kind() {
    return "gemini";
  }

  @Override
  public Optional<ProviderConfig> configure(Config settings) {
    ProviderSettings endpoint = ProviderSettings.from(settings, "GEMINI_API_KEY");
    var adapter = new GeminiAdapter(endpoint.basePath().endsWith(COMPATIBLE_SUFFIX));
    return Optional.of(new ProviderConfig(endpoint, adapter, true, Optional.empty()));
  }

  /**
   * The base address is that of the compatible API.
   *
   * @param hasNativeApi whether it ends in {@code /openai}, above which the native API is
   */
  private record GeminiAdapter(boolean hasNativeApi) implements ProviderAdapter {
    @Override
    public List<ModelApi> apis(String model) {
      return hasNativeApi ? List.of(ModelApi.GEMINI, ModelApi.CHAT) : List.of(ModelApi.CHAT);
    }

    @Override
    public boolean hasOpenAiEndpoints() {
      return true;
    }

    @Override
    public ChatDialect chatDialect(String model) {
      return ChatDialect.GEMINI;
    }

    @Override
    public URI address(ProviderSettings settings, ProviderOperation operation) {
      String base = settings.basePath();
      boolean isNative = hasNativeApi && operation.api() == ModelApi.GEMINI;
      return settings.resolve(
          isNative ? base.substring(0, base.length() - COMPATIBLE_SUFFIX.length()) : base,
          operation.standardPath());
    }

    /** Embeddings are requested as numbers, and the gateway encodes them for the client. */
    @Override
    public RawJson adapt(ProviderOperation operation, RawJson body) {
      return operation.api() == ModelApi.EMBEDDINGS ? body.without("encoding_format") : body;
    }
  }
}
