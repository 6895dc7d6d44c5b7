package io.signalbox.agents.tool.quota;

import io.signalbox.protocol.quota.ModelCallRules;
import java.util.concurrent.CompletionStage;

/**
 * Provides a tenant's limits and model routes from this node's copy, which is at most about one
 * second old.
 */
@FunctionalInterface
public interface ModelCallRulesSource {
  /** Returns the tenant's limits and model routes. The result fails if they cannot be read. */
  CompletionStage<ModelCallRules> of(String tenant);
}
