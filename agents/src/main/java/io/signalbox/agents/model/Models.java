package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.hands.egress.Egress;
import io.signalbox.agents.hands.egress.EgressSettings;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Places;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.model.Chat;
import java.time.Duration;
import java.util.HashMap;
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
public final class Models implements Model {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** The maximum number of waiting calls per tenant. A waiting call holds only a virtual thread. */
  private static final int MOST_WAITING = 10_000;

  private final Map<String, Model> providers;
  private final Prices prices;
  private final Places places;

  Models(Map<String, Model> providers, Prices prices, int maxInFlight) {
    this.providers = new TreeMap<>(providers);
    this.prices = prices;
    this.places = new Places(maxInFlight, MOST_WAITING);
  }

  /**
   * Creates the dispatcher. A provider address that the operator configured may be called on any
   * network. All other addresses are subject to the egress rules.
   */
  public static Models of(ModelsSettings settings, EgressSettings reach) {
    Egress egress = new Egress(settings.within(reach));
    Map<String, Model> all =
        new HashMap<>(Map.of("scripted", new ScriptedModel(), "a2a", new RemoteModel()));
    settings
        .providers()
        .forEach(
            (name, it) -> all.put(name, new Provider(name, it, settings.maxAnswerBytes(), egress)));
    return new Models(all, settings.prices(), settings.maxInFlight());
  }

  /**
   * Calls {@code provider/model} with a chat completion or embeddings request in OpenAI's format.
   * The request may be modified.
   *
   * @return a failure, or a text answer with the complete response attached in OpenAI's format
   */
  public ModelAnswer complete(
      String tenant, String name, ObjectNode request, Optional<Utterance> live, Pace pace) {
    String[] parts = name.split("/", 2);
    if (parts.length < 2
        || parts[1].isEmpty()
        || !(providers.get(parts[0]) instanceof Provider provider)) {
      return new ModelAnswer.Failed(
          404,
          "There is no provider "
              + parts[0]
              + " with such a model. Name a model as provider/model.");
    }
    long began = System.nanoTime();
    ModelAnswer answer =
        inTurn(tenant, () -> provider.complete(request.put("model", parts[1]), live, pace));
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    // Callers can send any model name, and each name would create a new time series.
    Meter.note(parts[0], prices.byModel().containsKey(name) ? parts[1] : "other", took, answer);
    ChatSpan.begun(Chat.embeds(request) ? "embeddings" : "chat", parts[0], parts[1], took, answer)
        .finish();
    return answer.costing(prices.of(name).of(answer.usage()));
  }

  @Override
  public ModelAnswer ask(ModelRequest request) {
    String name = request.agent().model();
    int slash = name.indexOf('/');
    Optional<Model> provider =
        Optional.ofNullable(providers.get(slash < 1 ? "" : name.substring(0, slash)));
    if (provider.isEmpty() || slash == name.length() - 1) {
      return new ModelAnswer.Failed(
              422,
              "'%s' names no model. Write provider/model, where the provider is one of %s."
                  .formatted(name, providers.keySet())
                  .formatted(name, providers.keySet()))
          .withCode(ErrorCode.MODEL_NOT_FOUND);
    }
    long began = System.nanoTime();
    ModelAnswer answer = inTurn(request.tenant(), () -> provider.get().ask(request));
    answer = answer.costing(prices.of(name).of(answer.usage()));
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    Meter.note(name.substring(0, slash), request.model(), took, answer);
    ChatSpan.tell(name.substring(0, slash), request, took, answer);
    return answer;
  }

  private ModelAnswer inTurn(String tenant, Supplier<ModelAnswer> call) {
    if (!enter(tenant)) {
      return new ModelAnswer.Failed(
              429,
              "This node has too many model calls in flight. Retry later or raise"
                  + " signalbox.agents.models.max-in-flight.")
          .withCode(ErrorCode.OVERLOADED);
    }
    try {
      return call.get();
    } finally {
      leave();
    }
  }

  /** Returns whether the tenant obtained a permit within the timeout. */
  private boolean enter(String tenant) {
    CompletableFuture<Done> turn = new CompletableFuture<>();
    Runnable begin =
        () -> {
          if (!turn.complete(Done.getInstance())) {
            leave(); // The caller has stopped waiting, so the permit is passed on.
          }
        };
    return switch (places.take(tenant, begin)) {
      case FREE -> true;
      case NONE -> false;
      case IN_LINE -> waited(turn);
    };
  }

  private boolean waited(CompletableFuture<Done> turn) {
    try {
      turn.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException e) {
      return !turn.cancel(false); // The permit may have been granted at this very moment.
    } catch (InterruptedException e) {
      if (!turn.cancel(false)) {
        leave();
      }
      Thread.currentThread().interrupt();
      throw new CancellationException("The model call was cancelled.");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e); // The future is never completed exceptionally.
    }
  }

  private void leave() {
    places.leave().ifPresent(Runnable::run);
  }
}
