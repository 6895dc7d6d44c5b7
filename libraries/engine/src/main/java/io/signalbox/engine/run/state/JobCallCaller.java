package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import java.util.Optional;

/**
 * Stores the credential of a job's call in the call's details. It is stored only if it differs from
 * the one that opened the job, as when a principal uses two keys. All methods are pure.
 */
public final class JobCallCaller {
  private static final String FIELD = "caller";

  private JobCallCaller() {}

  /** Adds the caller to the details of a call. */
  public static void write(ObjectNode callDetails, Caller caller) {
    callDetails.set(FIELD, Json.tree(caller));
  }

  /** Returns the caller in the details of a call, if it has one of its own. */
  public static Optional<Caller> read(JsonNode callDetails) {
    return Optional.ofNullable(callDetails.get(FIELD)).map(Caller::fromJson);
  }

  /** Returns the caller of an execution, if it is a job's call that has one of its own. */
  public static Optional<Caller> of(TaskExecution execution) {
    return JobEventApplier.delivery(execution).flatMap(it -> read(it.about()));
  }
}
