package io.signalbox.agents.hands.quota;

import io.signalbox.protocol.quota.Curbs;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Provides a tenant's limits from this node's copy, which is at most about one second old. */
@FunctionalInterface
public interface CurbsDoor {
  /** Returns the tenant's limits. The result fails if they cannot be read. */
  CompletionStage<Curbs> of(String tenant);

  /** Returns a source that imposes no limits. */
  static CurbsDoor none() {
    return _ -> CompletableFuture.completedFuture(Curbs.NONE);
  }
}
