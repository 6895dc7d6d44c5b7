package io.signalbox.agents.model;

import io.signalbox.agents.hands.egress.Egress;
import io.signalbox.agents.hands.egress.EgressSettings;
import io.signalbox.protocol.Places;
import io.signalbox.protocol.agent.ModelAnswer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;

/** Every provider under its name; finds the one that {@code provider/model} asks for. */
public final class Models implements Model {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** Calls of one tenant; each has a virtual thread, and that is all it holds. */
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
   * What the configuration names as a provider's address may be called wherever it lies, and
   * nothing else may.
   */
  public static Models of(ModelsSettings settings, EgressSettings reach) {
    Egress egress = new Egress(settings.within(reach));
    long most = settings.maxAnswerBytes();
    String openai = settings.openai().baseUrl().getHost();
    // servers that copy OpenAI's API on other hosts often want no key
    boolean keyed = OpenAiFormat.isOpenAi(openai);
    return new Models(
        Map.of(
            "scripted",
            new ScriptedModel(),
            "openai",
            new Provider(
                "openai", settings.openai(), keyed, most, egress, new OpenAiFormat(openai)),
            "anthropic",
            new Provider(
                "anthropic", settings.anthropic(), true, most, egress, new AnthropicFormat()),
            "ollama",
            new Provider("ollama", settings.ollama(), false, most, egress, new OllamaFormat())),
        settings.prices(),
        settings.maxInFlight());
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
          "'%s' names no model: write provider/model with a provider of %s"
              .formatted(name, providers.keySet()));
    }
    long began = System.nanoTime();
    ModelAnswer answer = inTurn(provider.get(), request);
    answer = answer.costing(prices.of(name).of(answer.usage()));
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    Meter.note(name.substring(0, slash), request.model(), took, answer);
    ChatSpan.tell(name.substring(0, slash), request, took, answer);
    return answer;
  }

  private ModelAnswer inTurn(Model provider, ModelRequest request) {
    if (!enter(request.tenant())) {
      return new ModelAnswer.Failed(429, "this node makes too many model calls already");
    }
    try {
      return provider.ask(request);
    } finally {
      leave();
    }
  }

  /** Whether the tenant's turn has come in time. */
  private boolean enter(String tenant) {
    CompletableFuture<Done> turn = new CompletableFuture<>();
    Runnable begin =
        () -> {
          if (!turn.complete(Done.getInstance())) {
            leave(); // it waits no more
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
      return !turn.cancel(false); // it may have come this very moment
    } catch (InterruptedException e) {
      if (!turn.cancel(false)) {
        leave();
      }
      Thread.currentThread().interrupt();
      throw new CancellationException("the model call was given up");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e); // nobody lets a turn fail
    }
  }

  private void leave() {
    places.leave().ifPresent(Runnable::run);
  }
}
