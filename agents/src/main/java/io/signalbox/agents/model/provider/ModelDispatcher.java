package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.collect.Sets;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.model.ModelNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Dispatches a call for {@code provider/model} to its provider, within this node's concurrency
 * limit. Calls block, so they run on virtual threads. Interrupting the thread cancels the call and
 * closes the provider's connection.
 */
public final class ModelDispatcher implements ModelClient {
  private final Map<String, ModelClient> builtIn;
  private final ProviderResolver providers;
  private final ModelPriceTable prices;
  private final ModelCallLimiter limiter;
  private final RefusedFileCache refusedFiles = new RefusedFileCache();

  /**
   * Creates the dispatcher.
   *
   * @param builtIn the models that only agents can use, by the provider's name
   */
  ModelDispatcher(
      Map<String, ModelClient> builtIn,
      ProviderResolver providers,
      ModelPriceTable prices,
      int maxInFlight) {
    this.builtIn = Map.copyOf(builtIn);
    this.providers = providers;
    this.prices = prices;
    this.limiter = new ModelCallLimiter(maxInFlight);
  }

  /**
   * Creates the dispatcher. A provider address that the operator configured may be called on any
   * network. All other addresses are subject to the egress rules.
   */
  public static ModelDispatcher of(
      ModelsSettings settings, EgressSettings egressSettings, SecretStore secrets) {
    ProviderResolver providers = new ProviderResolver(settings, egressSettings, secrets);
    return new ModelDispatcher(
        Map.of("scripted", new ScriptedModel(), "a2a", new A2aProxyModel()),
        providers,
        settings.prices(),
        settings.maxInFlight());
  }

  public ProviderResolver providers() {
    return providers;
  }

  /**
   * Returns {@code provider/model} for a name that a client of this API wrote. A bare name belongs
   * to the provider of its model family, or else to the provider of the API. Operators point {@code
   * openai} at proxies that serve all families, so at OpenAI's endpoints it keeps a family whose
   * own provider has no credentials.
   */
  public String qualify(String tenant, ModelApi clientApi, String name) {
    List<String> candidates = ModelNames.candidates(clientApi, name);
    return candidates.size() == 1 || providers.isSetUp(tenant, providerName(candidates.getFirst()))
        ? candidates.getFirst()
        : candidates.getLast();
  }

  /** Has the model answer a client's request, in any API. It never throws. */
  public ProviderResult forward(ProviderCall call) {
    return dispatch(
        call,
        (provider, model) -> {
          boolean isEmbeddings = call.request().api() == ModelApi.EMBEDDINGS;
          long startedAt = System.nanoTime();
          ProviderResult result =
              withPermit(
                  call,
                  () ->
                      isEmbeddings
                          ? new EmbeddingsCall(provider, model, call).execute()
                          : new ForwardedCall(provider, model, call).execute());
          Duration duration = Duration.ofNanos(System.nanoTime() - startedAt);
          ModelAnswer summary = summarize(result);
          // Callers can send any model name, and each name would create a new time series.
          ModelCallMetrics.recordCall(
              provider.name(),
              prices.byModel().containsKey(call.model()) ? model : "other",
              duration,
              summary);
          ModelCallSpans.start(
                  isEmbeddings ? "embeddings" : "chat", provider.name(), model, duration, summary)
              .finish();
          return result;
        });
  }

  /**
   * Answers Anthropic's {@code count_tokens} or Gemini's {@code countTokens}, which costs nothing.
   * If the provider does not speak the client's API, the count is an estimate and has the header
   * {@code Signalbox-Estimated}. It never throws.
   */
  public ProviderResult countTokens(ProviderCall call) {
    return dispatch(
        call,
        (provider, model) -> withPermit(call, () -> TokenCountCall.execute(provider, model, call)));
  }

  private ProviderResult dispatch(
      ProviderCall call, BiFunction<ProviderEndpoint, String, ProviderResult> action) {
    String name = call.model();
    ProviderEndpoint provider;
    try {
      provider = providers.find(call.tenant(), providerName(name)).orElse(null);
    } catch (ProviderCallException e) {
      return unsent(e.failure());
    }
    if (provider == null) {
      return unsent(
          new ModelAnswer.Failed(
              404,
              "The model \"%s\" was not found. Write provider/model, where the provider is one of %s."
                  .formatted(name, new TreeSet<>(providers.names(call.tenant())))));
    }
    return action.apply(provider, name.substring(provider.name().length() + 1));
  }

  private ProviderResult withPermit(ProviderCall call, Supplier<ProviderResult> action) {
    try {
      return limiter.run(call.tenant(), action, ModelDispatcher::unsent);
    } catch (CancellationException _) {
      return unsent(
          new ModelAnswer.Failed(ProviderConnection.CANCELLED, "The model call was cancelled."));
    }
  }

  private static ProviderResult unsent(ModelAnswer.Failed failure) {
    return new ProviderResult.Failed(failure, Optional.empty(), Optional.empty(), Map.of());
  }

  private static ModelAnswer summarize(ProviderResult result) {
    return switch (result) {
      case ProviderResult.Answered it ->
          new ModelAnswer.Text("", MissingNode.getInstance(), it.consumed().toUsage());
      case ProviderResult.Failed it -> it.failure();
    };
  }

  /** Returns the provider in {@code provider/model}, or an empty string if a part is missing. */
  private static String providerName(String name) {
    int slash = name.indexOf('/');
    return slash < 0 || slash == name.length() - 1 ? "" : name.substring(0, slash);
  }

  @Override
  public ModelAnswer generate(ModelRequest request) {
    String name = request.agent().model();
    String providerName = providerName(name);
    ProviderEndpoint provider;
    try {
      provider = providers.find(request.tenant(), providerName).orElse(null);
    } catch (ProviderCallException e) {
      return e.failure();
    }
    ModelClient client =
        provider == null
            ? builtIn.get(providerName)
            : it -> new AgentCall(provider, it, refusedFiles).execute();
    if (client == null) {
      return new ModelAnswer.Failed(
              422,
              "'%s' names no model. Write provider/model, where the provider is one of %s."
                  .formatted(
                      name,
                      new TreeSet<>(
                          Sets.union(builtIn.keySet(), providers.names(request.tenant())))))
          .withCode(ErrorCode.MODEL_NOT_FOUND);
    }
    long startedAt = System.nanoTime();
    ModelAnswer answer = limiter.run(request.tenant(), () -> client.generate(request), it -> it);
    Duration duration = Duration.ofNanos(System.nanoTime() - startedAt);
    ModelCallMetrics.recordCall(providerName, request.model(), duration, answer);
    ModelCallSpans.recordAgentCall(providerName, request, duration, answer);
    return answer;
  }
}
