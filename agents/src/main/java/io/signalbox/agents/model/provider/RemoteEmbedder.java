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
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import io.signalbox.protocol.support.net.RequestNotSentException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;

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
    var egress = egressSettings.trusting(Set.of(EgressSettings.hostAndPort(provider.baseUrl())));
    this.transport = new ProviderHttpClient(new EgressGuard(egress));
  }

  @Override
  public String model() {
    return model;
  }

  @Override
  public List<float[]> of(List<String> texts) {
    return texts.stream()
        .gather(Gatherers.windowFixed(BATCH_SIZE))
        .flatMap(batch -> vectors(send(batch, new ModelPriceTable(Map.of()))).stream())
        .toList();
  }

  /**
   * Returns {@code provider/model}. The server speaks OpenAI's API, so that is the default
   * provider.
   */
  public String qualifiedModel() {
    return model.contains("/") ? model : "openai/" + model;
  }

  /** Returns the vectors, or throws a {@link RefusalException} that says whether to retry. */
  public static List<float[]> vectors(ProviderResult<List<float[]>> result) {
    return switch (result) {
      case ProviderResult.Answered<List<float[]>> it -> it.body();
      case ProviderResult.Failed<List<float[]>> it ->
          throw it.status() == 429 || it.status() >= 500
              ? RefusalException.busy(it.failure().detail())
              : RefusalException.conflict(it.failure().detail());
    };
  }

  /** Sends one request with at most {@link #BATCH_SIZE} texts. */
  public ProviderResult<List<float[]>> send(List<String> texts, ModelPriceTable prices) {
    try {
      URI target = provider.resolve("/embeddings");
      String request = Json.object().put("model", model).set("input", Json.tree(texts)).toString();
      var response = transport.send("POST", target, headers, request, provider.timeout());
      return response.status() == 200
          ? read(response.body(), texts, prices)
          : new ProviderResult.Failed<>(
              new ModelAnswer.Failed(
                  response.status(), explain(response.status(), response.body())),
              contact());
    } catch (IOException | CallException e) {
      // A server that got the request may bill it.
      boolean isSent = e instanceof IOException && !(e instanceof RequestNotSentException);
      return new ProviderResult.Failed<>(
          new ModelAnswer.Failed(503, "The embedding server cannot be reached: " + e.getMessage()),
          Optional.empty(),
          isSent ? Optional.of(price(Json.object(), texts, prices)) : Optional.empty(),
          contact());
    }
  }

  private ProviderResult<List<float[]>> read(
      String response, List<String> texts, ModelPriceTable prices) {
    JsonNode body = ProviderJson.parse(response);
    ProviderResult.Consumption consumed = price(body, texts, prices);
    JsonNode data = body.path("data");
    if (data.size() != texts.size()
        || !data.valueStream().allMatch(it -> it.at("/embedding/0").isNumber())) {
      var failure = new ModelAnswer.Failed(422, explain(200, response));
      return new ProviderResult.Failed<>(
          failure, Optional.empty(), Optional.of(consumed), contact());
    }
    var ordered =
        data.valueStream().sorted(Comparator.comparingInt(it -> it.path("index").asInt()));
    List<float[]> vectors =
        ordered.map(it -> Json.MAPPER.convertValue(it.get("embedding"), float[].class)).toList();
    ModelReply reply = ModelReply.withoutContent(body.path("model").asText(), consumed.tokens());
    return new ProviderResult.Answered<>(
        vectors, reply, Optional.empty(), true, consumed, contact());
  }

  private ProviderResult.Consumption price(
      JsonNode body, List<String> texts, ModelPriceTable prices) {
    long reported = body.at("/usage/prompt_tokens").asLong(body.at("/usage/total_tokens").asLong());
    TokenUsage tokens =
        TokenUsage.of(reported > 0 ? reported : PromptProfile.tokens(bytes(texts)), 0);
    return prices.charge(qualifiedModel(), tokens.withModel(QuantityReader.findModel(body)));
  }

  /** Returns the size of the texts, which no token count exceeds. */
  public static long bytes(List<String> texts) {
    return texts.stream().mapToLong(it -> it.getBytes(StandardCharsets.UTF_8).length).sum();
  }

  private String explain(int status, String response) {
    var message = ProviderError.extractMessage(new ProviderFailures(model, headers).mask(response));
    return "The embedding server answered %d: %s".formatted(status, message);
  }

  private ProviderContact contact() {
    return ProviderContact.of("openai", Optional.of(provider.baseUrl()));
  }
}
