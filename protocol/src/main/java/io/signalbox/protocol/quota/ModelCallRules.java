package io.signalbox.protocol.quota;

import io.signalbox.protocol.model.ModelRoute;
import java.util.Map;

/**
 * The limits and the model routes that apply to a tenant's model calls, from one catalog revision.
 *
 * @param routes the model routes by name
 */
public record ModelCallRules(TenantLimits limits, Map<String, ModelRoute> routes) {
  public static final ModelCallRules NONE = new ModelCallRules(TenantLimits.NONE, Map.of());

  public ModelCallRules {
    routes = Map.copyOf(routes);
  }
}
