package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.WorkflowRetryPolicy;
import io.signalbox.protocol.definition.WorkflowRetryPolicy.BackoffParameters;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the backoff of a retry policy. The DSL does not specify the objects under {@code constant},
 * {@code linear} and {@code exponential}, so their options are specific to Signalbox.
 */
record BackoffReader(DefinitionValidator validator) {
  private static final Map<String, Set<String>> OPTIONS =
      Map.of(
          "constant", Set.of(),
          "linear", Set.of("increment", "maxDelay"),
          "exponential", Set.of("factor", "maxDelay"));


  WorkflowRetryPolicy.Backoff readKind(DefinitionNode location) {
    return switch (backoffName(location).orElse("constant")) {
      case "linear" -> WorkflowRetryPolicy.Backoff.LINEAR;
      case "exponential" -> WorkflowRetryPolicy.Backoff.EXPONENTIAL;
      default -> WorkflowRetryPolicy.Backoff.CONSTANT;
    };
  }

  BackoffParameters readParameters(DefinitionNode location, VariableScope names) {
    if (!location.isPresent()) {
      return BackoffParameters.STANDARD;
    }
    Optional<String> name = backoffName(location);
    if (name.isEmpty()) {
      validator.addError(
          location, "must be one of {constant: {}}, {linear: {}} and {exponential: {}}");
      return BackoffParameters.STANDARD;
    }
    DefinitionNode options = location.at(name.get());
    if (!validator.requireObject(options, "'" + name.get() + "'")) {
      return BackoffParameters.STANDARD;
    }
    validator.allowOnly(
        options, "a " + name.get() + " backoff", OPTIONS.getOrDefault(name.get(), Set.of()));
    return new BackoffParameters(
        validator.readDuration(options.at("increment"), names),
        readFactor(options.at("factor")),
        validator.readDuration(options.at("maxDelay"), names));
  }

  private static Optional<String> backoffName(DefinitionNode location) {
    return location.node().isObject()
            && location.node().size() == 1
            && OPTIONS.containsKey(location.node().fieldNames().next())
        ? Optional.of(location.node().fieldNames().next())
        : Optional.empty();
  }

  private Optional<Double> readFactor(DefinitionNode location) {
    if (!location.isPresent()) {
      return Optional.empty();
    }
    double factor = location.node().isNumber() ? location.node().doubleValue() : 0;
    if (factor < 1 || factor > 100) {
      validator.addError(location, "must be a number from 1 to 100");
      return Optional.empty();
    }
    return Optional.of(factor);
  }

  /** Rejects a jitter range whose start exceeds its end, because it would produce no jitter. */
  void checkJitterRange(DefinitionNode jitter) {
    List<Optional<Duration>> bounds =
        List.of(parseLiteral(jitter.at("from").node()), parseLiteral(jitter.at("to").node()));
    if (bounds.stream().allMatch(Optional::isPresent)
        && bounds.getFirst().get().compareTo(bounds.getLast().get()) > 0) {
      validator.addError(jitter.at("to"), "must not be shorter than 'from'");
    }
  }

  private static Optional<Duration> parseLiteral(JsonNode duration) {
    return DslDurations.parse(duration);
  }
}
