package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/**
 * Dispatches a call for {@code provider/model} to its provider, within this node's concurrency
 * limit.
 */
public final class ModelDispatcher implements ModelClient {
  private static final Duration PERMIT_TIMEOUT = Duration.ofSeconds(30);

  /** The maximum number of waiting calls per tenant. A waiting call holds only a virtual thread. */
  private static final int MAX_WAITING = 10_000;

  private final Map<String, ModelClient> providers;
  private final ModelPriceTable prices;
  private final FairConcurrencyLimiter permits;

  ModelDispatcher(Map<String, ModelClient> providers, ModelPriceTable prices, int maxInFlight) {
    this.providers = new TreeMap<>(providers);
    this.prices = prices;
    this.permits = new FairConcurrencyLimiter(maxInFlight, MAX_WAITING);
  }

  /**
   * Creates the dispatcher. A provider address that the operator configured may be called on any
   * network. All other addresses are subject to the egress rules.
   */
  public static ModelDispatcher of(ModelsSettings settings, EgressSettings egressSettings) {
    EgressGuard egress = new EgressGuard(settings.withTrustedProviders(egressSettings));
    Map<String, ModelClient> clients =
        new HashMap<>(Map.of("scripted", new ScriptedModel(), "a2a", new A2aProxyModel()));
    settings
        .providers()
        .forEach(
            (name, it) ->
                clients.put(
                    name, new HttpModelProvider(name, it, settings.maxAnswerBytes(), egress)));
    return new ModelDispatcher(clients, settings.prices(), settings.maxInFlight());
  }

  /**
   * Calls {@code provider/model} with a chat completion or embeddings request in OpenAI's format.
   * The request may be modified.
   *
   * @return a failure, or a text answer with the complete response attached in OpenAI's format
   */
  public ModelAnswer complete(
      String tenant,
      String name,
      ObjectNode request,
      Optional<StreamedOutput> live,
      ModelTimeouts timeouts) {
    String[] parts = name.split("/", 2);
    if (parts.length < 2
        || parts[1].isEmpty()
        || !(providers.get(parts[0]) instanceof HttpModelProvider provider)) {
      return new ModelAnswer.Failed(
          404,
          "The model \"%s\" was not found. Write provider/model, where the provider is one of %s."
              .formatted(name, httpProviderNames()));
    }
    long startedAt = System.nanoTime();
    ModelAnswer answer =
        withPermit(
            tenant,
            () -> provider.executeOpenAiRequest(request.put("model", parts[1]), live, timeouts));
    Duration duration = Duration.ofNanos(System.nanoTime() - startedAt);
    // Callers can send any model name, and each name would create a new time series.
    ModelCallMetrics.recordCall(
        parts[0], prices.byModel().containsKey(name) ? parts[1] : "other", duration, answer);
    ModelCallSpans.start(
            ChatFormat.isEmbeddingRequest(request) ? "embeddings" : "chat",
            parts[0],
            parts[1],
            duration,
            answer)
        .finish();
    return answer.withUsage(prices.of(name).applyTo(answer.usage()));
  }

  private List<String> httpProviderNames() {
    return providers.keySet().stream()
        .filter(it -> providers.get(it) instanceof HttpModelProvider)
        .sorted()
        .toList();
  }

  @Override
  public ModelAnswer generate(ModelRequest request) {
    String name = request.agent().model();
    int slash = name.indexOf('/');
    Optional<ModelClient> provider =
        Optional.ofNullable(providers.get(slash < 1 ? "" : name.substring(0, slash)));
    if (provider.isEmpty() || slash == name.length() - 1) {
      return new ModelAnswer.Failed(
              422,
              "'%s' names no model. Write provider/model, where the provider is one of %s."
                  .formatted(name, providers.keySet()))
          .withCode(ErrorCode.MODEL_NOT_FOUND);
    }
    long startedAt = System.nanoTime();
    ModelAnswer answer = withPermit(request.tenant(), () -> provider.get().generate(request));
    answer = answer.withUsage(prices.of(name).applyTo(answer.usage()));
    Duration duration = Duration.ofNanos(System.nanoTime() - startedAt);
    ModelCallMetrics.recordCall(name.substring(0, slash), request.model(), duration, answer);
    ModelCallSpans.recordAgentCall(name.substring(0, slash), request, duration, answer);
    return answer;
  }

  private ModelAnswer withPermit(String tenant, Supplier<ModelAnswer> call) {
    if (!acquirePermit(tenant)) {
      return new ModelAnswer.Failed(
              429,
              "This node has too many model calls in flight. Retry later or raise"
                  + " signalbox.agents.models.max-in-flight.")
          .withCode(ErrorCode.OVERLOADED);
    }
    try {
      return call.get();
    } finally {
      releasePermit();
    }
  }

  /** Returns whether the tenant obtained a permit within the timeout. */
  private boolean acquirePermit(String tenant) {
    CompletableFuture<Done> granted = new CompletableFuture<>();
    Runnable grant =
        () -> {
          if (!granted.complete(Done.getInstance())) {
            releasePermit(); // The caller has stopped waiting, so the permit is passed on.
          }
        };
    return switch (permits.acquire(tenant, grant)) {
      case GRANTED -> true;
      case REJECTED -> false;
      case QUEUED -> awaitPermit(granted);
    };
  }

  private boolean awaitPermit(CompletableFuture<Done> granted) {
    try {
      granted.get(PERMIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException e) {
      return !granted.cancel(false); // The permit may have been granted at this very moment.
    } catch (InterruptedException e) {
      if (!granted.cancel(false)) {
        releasePermit();
      }
      Thread.currentThread().interrupt();
      throw new CancellationException("The model call was cancelled.");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e); // The future is never completed exceptionally.
    }
  }

  private void releasePermit() {
    permits.release().ifPresent(Runnable::run);
  }
}
