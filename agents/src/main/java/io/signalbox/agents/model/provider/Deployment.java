package io.signalbox.agents.model.provider;

import io.signalbox.formats.codec.DeploymentParameters;
import io.signalbox.protocol.model.ModelRoute;

/**
 * The model that one attempt asks, with the options of its route.
 *
 * @param route it has no name if the caller named the model itself
 * @param caller the principal, for whom the model's refusals are remembered
 */
public record Deployment(ModelRoute route, ModelRoute.Target target, String caller) {
  /** Returns a model that the gateway calls by its name. */
  public static Deployment direct(String model) {
    ModelRoute route = ModelRoute.direct(model);
    return new Deployment(route, route.models().getFirst(), "");
  }

  /** Returns whether a route chose the model, so that the request was not written for it. */
  boolean isRouted() {
    return route.hasName();
  }

  DeploymentParameters parameters() {
    return new DeploymentParameters(target.parameters());
  }
}
