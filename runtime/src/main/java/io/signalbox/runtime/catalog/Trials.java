package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Places;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogCommand.TryExpression;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.definition.Definition;
import io.signalbox.runtime.expression.ExpressionFailed;
import io.signalbox.runtime.expression.Expressions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Evaluates expressions and executes dry runs for workflow authors, exactly as a run would. They
 * execute one at a time on a dedicated thread, and tenants are served round-robin.
 */
final class Trials {
  private static final int WAITING = 16;
  private static final Duration SOON = Duration.ofSeconds(2);

  private final Places places = new Places(1, WAITING);

  private final Stage stage;

  Trials(Stage stage) {
    this.stage = stage;
  }

  CompletionStage<CatalogReply> of(TryExpression it) {
    return inTurn(it.tenant(), () -> tried(it));
  }

  CompletionStage<CatalogReply> of(
      CatalogCommand.TryWorkflow it, Definition definition, Rulebook rules) {
    return inTurn(it.by().tenant(), () -> stage.play(it, definition, rules));
  }

  private CompletionStage<CatalogReply> inTurn(String tenant, Supplier<CatalogReply> trial) {
    CompletableFuture<CatalogReply> answer = new CompletableFuture<>();
    Runnable begin =
        () -> Thread.ofPlatform().daemon().name("trial").start(() -> run(trial, answer));
    switch (places.take(tenant, begin)) {
      case FREE -> begin.run();
      case IN_LINE -> {} // The previous task starts this one.
      case NONE ->
          answer.complete(
              new CatalogReply.Refused(
                  new Refusal.TooBusy("Too many dry runs are queued. Retry later.", SOON)
                      .withCode(ErrorCode.OVERLOADED)));
    }
    return answer;
  }

  private void run(Supplier<CatalogReply> trial, CompletableFuture<CatalogReply> answer) {
    try {
      answer.complete(trial.get());
    } catch (RuntimeException | Error e) {
      answer.completeExceptionally(e);
    } finally {
      places.leave().ifPresent(Runnable::run);
    }
  }

  private static CatalogReply tried(TryExpression it) {
    Map<String, JsonNode> variables = new HashMap<>(it.variables());
    variables.putIfAbsent("input", it.input());
    variables.putIfAbsent("runtime", Json.object().put("name", "signalbox"));
    Optional<String> fault = Expressions.fault(it.expression(), variables.keySet());
    if (fault.isPresent()) {
      return new CatalogReply.Tried(Optional.empty(), fault);
    }
    try {
      JsonNode value =
          Expressions.during(
              it.now(), () -> Expressions.expression(it.expression(), it.input(), variables));
      return new CatalogReply.Tried(Optional.of(value), Optional.empty());
    } catch (ExpressionFailed e) {
      return new CatalogReply.Tried(Optional.empty(), Optional.of(e.reason()));
    }
  }
}
