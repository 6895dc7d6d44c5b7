package io.signalbox.protocol.access;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Tracks the runs whose MCP callers were asked to come back for the result. A call is a digest of
 * the caller, the tool and the arguments.
 */
public interface PendingResultStore {
  CompletionStage<?> markPending(String tenant, String call, String run);

  /** Finds the run whose result is pending for this call. */
  CompletionStage<Optional<String>> find(String tenant, String call);

  CompletionStage<?> markDelivered(String tenant, String run);
}
