package io.signalbox.agents.model.provider;

/** Provides the prices that apply to each tenant's model calls. */
@FunctionalInterface
public interface TenantPrices {
  /** Returns the operator's prices and those of the tenant's stored providers. It may block. */
  ModelPriceTable forTenant(String tenant);
}
