package io.signalbox.protocol.policy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ValidationError;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Finds likely mistakes in the conditions of a policy. */
public interface PolicyLinter {
  /**
   * Returns the warnings for a policy in the form that the API takes.
   *
   * @param tools returns the definition of a tool, or a missing node
   */
  List<ValidationError> findWarnings(JsonNode policy, Function<String, JsonNode> tools);

  /**
   * Returns a sentence that lists the arguments of a rule's tools, if its condition reads a name
   * that is no variable and the tools have schemas.
   */
  Optional<String> suggestArguments(JsonNode rule, Function<String, JsonNode> tools);
}
