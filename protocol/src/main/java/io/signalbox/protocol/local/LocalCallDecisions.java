package io.signalbox.protocol.local;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Optional;

/** Reads the decisions on a reply's local calls from the result of its model call. */
public final class LocalCallDecisions {

  /** The field of a model call's result that holds the decisions. */
  public static final String FIELD = "localDecisions";

  private LocalCallDecisions() {}

  /** Returns whether a person has approved one of the calls. */
  public static boolean hasApproval(List<LocalCallDecision> decisions) {
    return decisions.stream().anyMatch(it -> it.allowed() && it.approved());
  }

  /**
   * Returns one decision for each call of the {@link LocalCallReport}, in the same order. It is
   * empty if the reply has no local calls, or if a node of an earlier version handled the call.
   */
  public static Optional<List<LocalCallDecision>> find(JsonNode result) {
    return Optional.ofNullable(result.get(FIELD))
        .map(it -> List.of(Json.MAPPER.convertValue(it, LocalCallDecision[].class)));
  }
}
