package io.signalbox.evaluation.suite;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Evaluates the jq expressions of checks in the catalog's bounded queue. Methods block. */
public record CheckExpressions(ModuleClients modules, InstantSource clock) {
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);
  private static final int MAX_ATTEMPTS = 25;

  /** The variables of an expression. */
  public static final List<String> VARIABLES = List.of("input", "recorded", "calls");

  public WorkflowCatalog.Evaluated evaluate(
      String tenant, String expression, JsonNode result, Map<String, JsonNode> variables) {
    for (int attempt = 1; ; attempt++) {
      try {
        WorkflowCatalog workflows = modules.catalog().workflows();
        return Blocking.await(
            workflows.evaluate(tenant, expression, result, variables, clock.instant()));
      } catch (ProblemException problem) {
        if (problem.status() != 503 || attempt == MAX_ATTEMPTS) {
          throw problem;
        }
        Blocking.pause(RETRY_DELAY);
      }
    }
  }

  /** Fails if the expression of a check cannot be compiled. It is not executed. */
  void validate(String tenant, Stream<JsonNode> checkLists) {
    Map<String, JsonNode> variables =
        VARIABLES.stream().collect(Collectors.toMap(it -> it, _ -> NullNode.getInstance()));
    Stream<SuiteCheck> checks = checkLists.flatMap(it -> SuiteCheck.parse(it).stream());
    for (SuiteCheck.Rule rule : checks.map(SuiteCheck::rule).distinct().toList()) {
      if (rule instanceof SuiteCheck.Expression(String source)) {
        Optional<String> error =
            evaluate(tenant, "true or (" + source + "\n)", NullNode.getInstance(), variables)
                .error();
        if (error.isPresent()) {
          throw ProblemException.invalid(
              "The expression '%s' is not valid: %s".formatted(source, error.get()));
        }
      }
    }
  }
}
