package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogCommand.EvaluateExpression;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter;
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
final class DryRunQueue {
  private static final int MAX_QUEUED_PER_TENANT = 16;
  private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

  private final FairConcurrencyLimiter limiter =
      new FairConcurrencyLimiter(1, MAX_QUEUED_PER_TENANT);

  private final DryRunner runner;

  DryRunQueue(DryRunner runner) {
    this.runner = runner;
  }

  CompletionStage<CatalogReply> submit(EvaluateExpression it) {
    return enqueue(it.tenant(), () -> evaluate(it));
  }

  CompletionStage<CatalogReply> submit(
      CatalogCommand.DryRunWorkflow it, WorkflowDefinition definition, TenantRules rules) {
    return enqueue(it.by().tenant(), () -> runner.execute(it, definition, rules));
  }

  private CompletionStage<CatalogReply> enqueue(String tenant, Supplier<CatalogReply> work) {
    CompletableFuture<CatalogReply> reply = new CompletableFuture<>();
    Runnable start = () -> Thread.ofPlatform().daemon().name("trial").start(() -> run(work, reply));
    switch (limiter.acquire(tenant, start)) {
      case GRANTED -> start.run();
      case QUEUED -> {} // The previous task starts this one.
      case REJECTED ->
          reply.complete(
              new CatalogReply.Refused(
                  new Refusal.TooBusy("Too many dry runs are queued. Retry later.", RETRY_AFTER)
                      .withCode(ErrorCode.OVERLOADED)));
    }
    return reply;
  }

  private void run(Supplier<CatalogReply> work, CompletableFuture<CatalogReply> reply) {
    try {
      reply.complete(work.get());
    } catch (RuntimeException | Error e) {
      reply.completeExceptionally(e);
    } finally {
      limiter.release().ifPresent(Runnable::run);
    }
  }

  private static CatalogReply evaluate(EvaluateExpression it) {
    Map<String, JsonNode> variables = new HashMap<>(it.variables());
    variables.putIfAbsent("input", it.input());
    variables.putIfAbsent("runtime", Json.object().put("name", "signalbox"));
    Optional<String> error = Expressions.validate(it.expression(), variables.keySet());
    if (error.isPresent()) {
      return new CatalogReply.Evaluated(Optional.empty(), error);
    }
    try {
      JsonNode value =
          Expressions.withNow(
              it.now(),
              () -> Expressions.evaluateExpression(it.expression(), it.input(), variables));
      return new CatalogReply.Evaluated(Optional.of(value), Optional.empty());
    } catch (ExpressionException e) {
      return new CatalogReply.Evaluated(Optional.empty(), Optional.of(e.reason()));
    }
  }
}
