package io.signalbox.evaluation.store;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.precondition.Precondition;
import java.time.Instant;
import java.util.List;

/**
 * A named set of cases, without their content.
 *
 * @param checks the checks that apply to every case
 * @param unusableCases the cases that are erased or missing
 * @param revision changes with every change of the checks, rules or cases
 * @param requiredBy the agents and crews that must pass the suite, as {@code KIND/NAME}
 */
public record Suite(
    String name,
    String description,
    JsonNode checks,
    @JsonUnwrapped TextRules rules,
    int cases,
    int unusableCases,
    String revision,
    List<String> requiredBy,
    Instant updatedAt) {
  public static final int MAX_CASES = 2_000;

  public Suite {
    requiredBy = List.copyOf(requiredBy);
  }

  /**
   * Returns the entity tag of the suite. It covers the cases, because a deletion or an import
   * destroys them.
   */
  public String etag() {
    return Precondition.tagOf(description, checks, rules.toJson(), revision);
  }
}
