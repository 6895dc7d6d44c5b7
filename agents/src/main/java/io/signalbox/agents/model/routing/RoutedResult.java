package io.signalbox.agents.model.routing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.run.Usage;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The attempts of one call.
 *
 * @param last the result that ends the call: the response, or else the most useful failure
 */
public record RoutedResult<T>(ProviderResult<T> last, List<Tried> tried) {

  /** One model that was asked or skipped. */
  public record Tried(String model, Usage usage, Optional<ModelAnswer.Failed> failure) {

    static <T> Tried of(String model, ProviderResult<T> result) {
      Usage usage =
          switch (result) {
            case ProviderResult.Answered<T> it -> it.consumed().toUsage();
            case ProviderResult.Failed<T> it -> it.failure().usage();
          };
      return new Tried(model, usage, result.findFailure());
    }
  }

  public RoutedResult {
    tried = List.copyOf(tried);
  }

  /** Returns the usage of the attempts that failed. */
  public Usage failedUsage() {
    var failed = tried.stream().filter(it -> it.failure().isPresent()).map(Tried::usage);
    return failed.reduce(Usage.NONE, Usage::plus);
  }

  /** Returns one failure that describes all attempts of a call that no model answered. */
  public ModelAnswer.Failed failure() {
    ModelAnswer.Failed failure = last.findFailure().orElseThrow();
    if (tried.isEmpty()) {
      return failure;
    }
    String detail = describeFailures();
    var wait = failure.retryAfter();
    var usage = Optional.of(failedUsage());
    return new ModelAnswer.Failed(
        failure.status(), detail, wait, failure.limited(), usage, failure.code());
  }

  /** Names each failure once, with all models that had it. */
  private String describeFailures() {
    Map<String, Set<String>> models = new LinkedHashMap<>();
    for (Tried it : tried) {
      models
          .computeIfAbsent(it.failure().orElseThrow().detail(), _ -> new LinkedHashSet<>())
          .add(it.model());
    }
    return models.entrySet().stream()
        .map(it -> String.join(", ", it.getValue()) + ": " + it.getKey())
        .reduce((all, next) -> all + (all.endsWith(".") ? " " : "; ") + next)
        .orElse("");
  }

  /** Returns a copy of a response's metadata that lists every model with its result and cost. */
  public ObjectNode annotate(JsonNode metadata) {
    ObjectNode annotated = metadata.deepCopy();
    for (Tried it : tried) {
      ObjectNode entry =
          annotated
              .withArrayProperty("tried")
              .addObject()
              .put("model", it.model())
              .put("costMicros", it.usage().costMicros());
      it.failure()
          .ifPresent(failed -> entry.put("status", failed.status()).put("error", failed.detail()));
    }
    return annotated;
  }
}
