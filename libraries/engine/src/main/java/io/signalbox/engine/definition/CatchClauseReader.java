package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.StepListReader.TaskContext;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CatchClause;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.WorkflowRetryPolicy;
import io.signalbox.protocol.definition.WorkflowRetryPolicy.BackoffParameters;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the {@code catch} of a try task, including its retry policy. */
final class CatchClauseReader {
  private final DefinitionCompilation compilation;
  private final DefinitionValidator validator;
  private final BackoffReader backoffs;

  CatchClauseReader(DefinitionCompilation compilation) {
    this.compilation = compilation;
    this.validator = compilation.validator;
    this.backoffs = new BackoffReader(validator);
  }

  Optional<CatchClause> read(DefinitionNode location, TaskContext context) {
    if (!validator.requireObject(
        location, "'catch'", Set.of("errors", "as", "when", "exceptWhen", "retry", "do"))) {
      return Optional.empty();
    }
    String as = compilation.flowTasks.readVariableName(location.at("as"), "error");
    VariableScope names = context.names().plus(as);
    Optional<StepList> handler =
        compilation.stepLists.readIfPresent(location.at("do"), names, context.depth() + 1);
    JsonNode filter = readErrorFilter(location.at("errors"));
    Optional<String> when = validator.readExpression(location.at("when"), names);
    Optional<String> exceptWhen = validator.readExpression(location.at("exceptWhen"), names);
    var retry = readRetry(location.at("retry"), names);
    return Optional.of(new CatchClause(filter, as, when, exceptWhen, retry, handler));
  }

  private JsonNode readErrorFilter(DefinitionNode errors) {
    if (!errors.isPresent() || !validator.requireObject(errors, "'errors'", Set.of("with"))) {
      return Json.object();
    }
    DefinitionNode with = errors.at("with");
    if (!with.isPresent() || !validator.requireObject(with, "'with'")) {
      return Json.object();
    }
    Set<String> fields = Set.of("type", "status", "instance", "title", "detail", "details");
    validator.allowOnly(with, "an error filter", fields);
    return with.node();
  }

  private Optional<WorkflowRetryPolicy> readRetry(DefinitionNode location, VariableScope names) {
    if (!location.isPresent()) {
      return Optional.empty();
    }
    DefinitionNode retry = compilation.components.resolve(location, "retries");
    return retry.isPresent() ? readRetryPolicy(retry, names) : Optional.empty();
  }

  /** Reads a retry policy that is inline or declared under {@code use.retries}. */
  Optional<WorkflowRetryPolicy> readRetryPolicy(DefinitionNode retry, VariableScope names) {
    Set<String> fields = Set.of("when", "exceptWhen", "delay", "backoff", "limit", "jitter");
    if (!validator.requireObject(retry, "a retry policy", fields)) {
      return Optional.empty();
    }
    DefinitionNode limit = retry.at("limit");
    DefinitionNode attempt = limit.at("attempt");
    if (limit.isPresent()) {
      validator.requireObject(limit, "'limit'", Set.of("attempt", "duration"));
    }
    if (attempt.isPresent()) {
      validator.requireObject(attempt, "'attempt'", Set.of("count", "duration"));
    }
    DefinitionNode jitter = retry.at("jitter");
    if (jitter.isPresent() && validator.requireObject(jitter, "'jitter'", Set.of("from", "to"))) {
      for (String bound : List.of("from", "to")) {
        if (!jitter.at(bound).isPresent()) {
          validator.addError(jitter, "'jitter' needs '" + bound + "'");
        }
      }
      backoffs.checkJitterRange(jitter);
    }
    return Optional.of(
        new WorkflowRetryPolicy(
            validator.readExpression(retry.at("when"), names),
            validator.readExpression(retry.at("exceptWhen"), names),
            validator.readDuration(retry.at("delay"), names),
            backoffs.readKind(retry.at("backoff")),
            backoffs.readParameters(retry.at("backoff"), names),
            validator.optionalInteger(attempt.at("count"), 0),
            validator.readDuration(limit.at("duration"), names),
            validator.readDuration(attempt.at("duration"), names),
            validator.readDuration(jitter.at("from"), names),
            validator.readDuration(jitter.at("to"), names)));
  }

  /**
   * Reads the backoff of a retry policy. The DSL does not specify the objects under {@code
   * constant}, {@code linear} and {@code exponential}, so their options are specific to Signalbox.
   */
  private record BackoffReader(DefinitionValidator validator) {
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
      List<String> names = location.fieldNames();
      boolean isKnown = names.size() == 1 && OPTIONS.containsKey(names.getFirst());
      return isKnown ? Optional.of(names.getFirst()) : Optional.empty();
    }

    private Optional<Double> readFactor(DefinitionNode location) {
      if (!location.isPresent()) {
        return Optional.empty();
      }
      double factor = location.node().isNumber() ? location.node().doubleValue() : 0;
      if (factor < 1 || factor > 100) {
        return validator.reject(location, "must be a number from 1 to 100");
      }
      return Optional.of(factor);
    }

    /** Rejects a jitter range whose start exceeds its end, because it would produce no jitter. */
    void checkJitterRange(DefinitionNode jitter) {
      Optional<Duration> from = DslDurations.parse(jitter.at("from").node());
      Optional<Duration> to = DslDurations.parse(jitter.at("to").node());
      if (from.isPresent() && to.isPresent() && from.get().compareTo(to.get()) > 0) {
        validator.addError(jitter.at("to"), "must not be shorter than 'from'");
      }
    }
  }
}
