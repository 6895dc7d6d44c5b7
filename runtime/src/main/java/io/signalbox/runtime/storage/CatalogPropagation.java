package io.signalbox.runtime.storage;

import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;

/**
 * The time for which a node trusts the revision of a tenant's catalog. A change is acknowledged
 * only after this time, so that a run which starts afterwards sees it on every node.
 */
public final class CatalogPropagation {
  public static final Duration DELAY = Duration.ofMillis(20);

  private CatalogPropagation() {}

  /** Blocks until every new run sees the changes that were committed before this call. */
  public static void await() {
    Blocking.pause(DELAY);
  }
}
