package io.signalbox.protocol.model;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A named chain of models: the first that is fit and answers gives the reply.
 *
 * @param retries further rounds over the models whose failure may pass
 * @param firstToken after which a model that has said nothing is given up
 * @param betweenTokens the same for one that has begun
 * @param cache how long the very same request of the tenant gets the same reply
 * @param live whether words go to the caller while another model could still take over
 */
public record ModelRoute(
    String name,
    String description,
    List<Leg> models,
    int retries,
    Optional<Duration> firstToken,
    Optional<Duration> betweenTokens,
    Circuit circuit,
    Optional<Duration> cache,
    boolean live) {
  /** In the catalog. */
  public static final String KIND = "model-route";

  /** Before a route's name, where a provider's would stand. */
  public static final String PREFIX = "route/";

  public ModelRoute {
    models = List.copyOf(models);
  }

  /** Straight to one model: whoever asks for that tries again by themselves. */
  public static ModelRoute to(String model) {
    return new ModelRoute(
        "",
        "",
        List.of(new Leg(model, 0, 1, Optional.empty(), Optional.empty(), Optional.empty())),
        0,
        Optional.empty(),
        Optional.empty(),
        Circuit.USUAL,
        Optional.empty(),
        true);
  }

  /**
   * One model of a route.
   *
   * @param model {@code provider/model}
   * @param order the lowest is asked first; among equals chance decides, by {@code weight}
   * @param maxInFlight calls at one node, beyond which the model is passed over
   */
  public record Leg(
      String model,
      int order,
      int weight,
      Optional<When> when,
      Optional<Integer> maxOutputTokens,
      Optional<Integer> maxInFlight) {}

  /**
   * The requests that a model is fit for: all that is given must hold. Tokens are estimated.
   *
   * @param callers patterns of principals; anybody where there are none
   */
  public record When(
      Optional<Integer> minInputTokens,
      Optional<Integer> maxInputTokens,
      Optional<Boolean> tools,
      Optional<Boolean> images,
      List<String> callers) {
    public When {
      callers = List.copyOf(callers);
    }
  }

  /** After so many failures in a row a node leaves a model alone for so long; 0 failures: never. */
  public record Circuit(int failures, Duration resetAfter) {
    public static final Circuit USUAL = new Circuit(5, Duration.ofSeconds(30));
  }
}
