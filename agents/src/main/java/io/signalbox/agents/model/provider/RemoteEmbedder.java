package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.signalbox.agents.model.provider.descriptor.OpenAiAdapter;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.agents.model.provider.descriptor.ProviderSettings;
import io.signalbox.agents.model.provider.transport.ProviderError;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.model.provider.transport.ProviderJson;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Computes embeddings with any server that implements OpenAI's {@code POST /embeddings}. */
public final class RemoteEmbedder implements TextEmbeddingModel {
  /** The most texts in one request. */
  public static final int BATCH_SIZE = 32;

  private final String model;
  private final ProviderSettings provider;
  private final Map<String, String> headers;
  private final ProviderHttpClient transport;

  /** Creates the client from the {@code embeddings} section of the configuration. */
  public RemoteEmbedder(Config embeddings, EgressSettings egressSettings) {
    this.model = embeddings.getString("model");
    this.provider = ProviderSettings.from(embeddings, "OPENAI_API_KEY");
    this.headers =
        OpenAiAdapter.forHost(provider.baseUrl().getHost())
            .headers(
                ProviderOperation.generate(ModelApi.EMBEDDINGS, model, false), provider.apiKey());
    this.transport =
        new ProviderHttpClient(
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
  public boolean isRemote() {
    return true;
  }

  @Override
  public List<float[]> of(List<String> texts) {
    return of(texts, _ -> {});
  }

  @Override
  public List<float[]> of(List<String> texts, Consumer<RemoteCall> calls) {
    return texts.stream()
        .gather(Gatherers.windowFixed(BATCH_SIZE))
        .flatMap(batch -> embedBatch(batch, calls))
        .toList();
  }

  private Stream<float[]> embedBatch(List<String> texts, Consumer<RemoteCall> calls) {
    Instant startedAt = InstantSource.system().instant();
    try {
      var response =
          transport.send(
              "POST",
              provider.resolve("/embeddings"),
              headers,
              Json.object().put("model", model).set("input", Json.tree(texts)).toString(),
              provider.timeout());
      JsonNode body =
          response.status() == 200 ? ProviderJson.parse(response.body()) : Json.object();
      calls.accept(
          new RemoteCall(
              response.status(),
              body.at("/usage/prompt_tokens").asLong(body.at("/usage/total_tokens").asLong()),
              startedAt,
              Duration.between(startedAt, InstantSource.system().instant())));
      JsonNode data = body.path("data");
      if (data.size() != texts.size()
          || !data.valueStream().allMatch(it -> it.at("/embedding/0").isNumber())) {
        String reason =
            "The embedding server answered %d: %s"
                .formatted(
                    response.status(),
                    ProviderError.extractMessage(
                        new ProviderFailures(model, headers).mask(response.body())));
        throw response.status() == 429 || response.status() >= 500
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
