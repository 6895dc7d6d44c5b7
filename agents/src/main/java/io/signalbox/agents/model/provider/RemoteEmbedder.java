package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Computes embeddings with any server that implements OpenAI's {@code POST /embeddings}. */
public final class RemoteEmbedder implements TextEmbeddingModel {
  private static final int BATCH_SIZE = 32;
  private final String model;
  private final ProviderSettings provider;
  private final ProviderHttpClient transport;

  /** Creates the client from the {@code embeddings} section of the configuration. */
  public RemoteEmbedder(Config embeddings, EgressSettings egressSettings) {
    this.model = embeddings.getString("model");
    this.provider = ProviderSettings.from(embeddings, "OPENAI_API_KEY");
    this.transport =
        new ProviderHttpClient(
            provider.timeout(),
            16L << 20,
            new EgressGuard(
                new EgressSettings(
                    egressSettings.hosts(),
                    egressSettings.networks(),
                    egressSettings.loopback(),
                    Set.of(EgressSettings.hostAndPort(provider.baseUrl())))));
  }

  @Override
  public String model() {
    return model;
  }

  @Override
  public List<float[]> of(List<String> texts) {
    return texts.stream()
        .gather(Gatherers.windowFixed(BATCH_SIZE))
        .flatMap(this::embedBatch)
        .toList();
  }

  private Stream<float[]> embedBatch(List<String> texts) {
    try {
      var response =
          transport.post(
              provider.resolve("/embeddings"),
              OpenAiFormat.forHost(provider.baseUrl().getHost()).headers(provider.apiKey()),
              Json.object().put("model", model).set("input", Json.tree(texts)).toString());
      JsonNode data =
          response.statusCode() == 200
              ? ProviderResponse.parseJson(response.body()).path("data")
              : Json.object();
      if (data.size() != texts.size()
          || !data.valueStream().allMatch(it -> it.at("/embedding/0").isNumber())) {
        String reason =
            "The embedding server answered %d: %s"
                .formatted(response.statusCode(), ProviderError.extractMessage(response.body()));
        throw response.statusCode() == 429 || response.statusCode() >= 500
            ? RefusalException.busy(reason)
            : RefusalException.conflict(reason);
      }
      return data.valueStream()
          .sorted(Comparator.comparingInt(it -> it.path("index").asInt()))
          .map(it -> Json.MAPPER.convertValue(it.get("embedding"), float[].class));
    } catch (IOException | CallException e) {
      throw RefusalException.busy("The embedding server cannot be reached: " + e.getMessage());
    }
  }
}
