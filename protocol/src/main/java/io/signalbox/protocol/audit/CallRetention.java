package io.signalbox.protocol.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.precondition.Precondition;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads and changes how long a tenant keeps its model calls. */
public interface CallRetention {
  /** The API's word for a retention time without an end. */
  String FOREVER = "forever";

  /**
   * Returns the tenant's choice, the operator's settings and the backlog, as the API shows them.
   */
  CompletionStage<JsonNode> describe(String tenant);

  /**
   * Stores and audits a choice, and returns the new description. Without a time, calls are kept
   * forever.
   */
  CompletionStage<JsonNode> choose(String tenant, Optional<Duration> keep, String by);

  /** Returns the entity tag of a description, which covers only the tenant's choice. */
  static String etagOf(JsonNode described) {
    return Precondition.tagOf(described.path("modelCalls"));
  }
}
