package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.guardrail.enforcement.GuardrailRefusals;
import io.signalbox.agents.model.provider.RemoteEmbedder;
import io.signalbox.agents.tool.quota.SystemCallAccounting;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.thread.CallLog;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a tenant's freezes, budgets and guardrails to the calls that memory and knowledge make.
 * Methods block, and refuse with {@link RefusalException}.
 */
public record MemoryCallGuard(
    SystemCallAccounting accounting, GuardrailEnforcer guardrails, CallLog.Pricing pricing) {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryCallGuard.class);
  private static final String CALLER = TextEmbeddingModel.RemoteCall.SYSTEM.principal();
  private static final String AGENT_SCOPE = "agent:";

  /** Returns a model that embeds the texts of a scope under the rules of its tenant. */
  public static TextEmbeddingModel guarding(
      TextEmbeddingModel model, Supplier<MemoryCallGuard> guard) {
    return guarding(model, guard, false);
  }

  private static TextEmbeddingModel guarding(
      TextEmbeddingModel model, Supplier<MemoryCallGuard> guard, boolean isReplay) {
    return new TextEmbeddingModel() {
      @Override
      public TextEmbeddingModel forReplay() {
        return guarding(model, guard, true);
      }

      @Override
      public String model() {
        return model.model();
      }

      @Override
      public List<float[]> of(List<String> texts) {
        throw new IllegalStateException("Texts must be embedded for a scope, whose rules apply.");
      }

      @Override
      public List<float[]> of(MemoryScope scope, List<String> texts, Consumer<RemoteCall> calls) {
        return texts.isEmpty()
            ? List.of()
            : guard.get().embed(model, scope, isReplay, texts, calls);
      }
    };
  }

  /** Downloads a knowledge document, which counts as one call. */
  public <T> T fetch(String tenant, Supplier<T> download) {
    accounting.requireUnfrozen(tenant, Optional.empty());
    Map<String, String> path =
        Map.of(
            Budget.KEY,
            CALLER,
            Budget.NAMESPACE,
            MessageOrigin.SYSTEM_NAMESPACE,
            Budget.TOOL,
            "call:http");
    try (var reservation = accounting.reserve(SystemCallAccounting.bill(tenant, path, 0, 0))) {
      T document = download.get();
      reservation.used(0, 0);
      return document;
    }
  }

  private List<float[]> embed(
      TextEmbeddingModel model,
      MemoryScope scope,
      boolean isReplay,
      List<String> texts,
      Consumer<TextEmbeddingModel.RemoteCall> calls) {
    accounting.requireUnfrozen(scope.tenant(), scope.namespace());
    if (!model.isRemote()) {
      return model.of(texts, calls);
    }
    Guardrail.Location where =
        new Guardrail.Location(
            scope.namespace().orElse(MessageOrigin.SYSTEM_NAMESPACE),
            scope.name().startsWith(AGENT_SCOPE)
                ? scope.name().substring(AGENT_SCOPE.length())
                : "",
            "",
            Optional.empty(),
            isReplay,
            findPayer(scope));
    // All texts are inspected before the first is sent.
    List<List<String>> batches =
        texts.stream()
            .gather(Gatherers.windowFixed(RemoteEmbedder.BATCH_SIZE))
            .map(it -> inspect(scope, where, it))
            .toList();
    List<float[]> vectors = new ArrayList<>();
    for (List<String> batch : batches) {
      accounting.requireUnfrozen(scope.tenant(), scope.namespace());
      vectors.addAll(embedWithinBudget(model, scope.tenant(), where, batch, calls));
    }
    return vectors;
  }

  /** A person's scope names no team, so the first of the teams that list the person pays. */
  private Optional<Owner> findPayer(MemoryScope scope) {
    Teams teams = accounting.rules(scope.tenant()).teams();
    return scope
        .findOwner()
        .filter(_ -> teams.separated())
        .map(
            it ->
                new Owner(
                    it.principal(),
                    it.team().or(() -> teams.of(it.principal(), Set.of()).stream().findFirst()),
                    it.endUser()));
  }

  private List<String> inspect(MemoryScope scope, Guardrail.Location where, List<String> texts) {
    List<Guardrail> rules =
        accounting.rules(scope.tenant()).guardrails().values().stream()
            .filter(it -> it.matches(where))
            .sorted(Comparator.comparing(Guardrail::name))
            .toList();
    GuardrailEnforcer.Inspection inspection =
        guardrails.inspectOutsideRun(
            scope.tenant(), new AppliedGuardrails(where, rules, false), Json.tree(texts));
    inspection
        .report()
        .ifPresent(
            it ->
                LOG.info(
                    "Guardrails of tenant {} have findings in texts to embed: {}",
                    scope.tenant(),
                    it.findings()));
    if (!inspection.passed()) {
      throw new RefusalException(
          new Refusal.NotAllowed(
              "The text was not sent to the embedding model: " + inspection.reason(),
              GuardrailRefusals.rule(inspection.report())));
    }
    return inspection.content().valueStream().map(JsonNode::asText).toList();
  }

  private List<float[]> embedWithinBudget(
      TextEmbeddingModel model,
      String tenant,
      Guardrail.Location where,
      List<String> texts,
      Consumer<TextEmbeddingModel.RemoteCall> calls) {
    String name = TextEmbeddingModel.qualify(model.model());
    Map<String, String> path = new HashMap<>(Map.of(Budget.KEY, CALLER, Budget.MODEL, name));
    path.put(Budget.NAMESPACE, where.namespace());
    if (!where.agent().isEmpty()) {
      path.put(Budget.AGENT, where.agent());
    }
    Owner payer = where.payer().orElse(TextEmbeddingModel.RemoteCall.SYSTEM);
    // A token has at least one byte.
    long most = texts.stream().mapToLong(it -> it.getBytes(StandardCharsets.UTF_8).length).sum();
    CallLog.Pricing prices = pricing.forTenant(tenant);
    Optional<Long> cost = prices.costMicros(name, TokenUsage.of(most, 0));
    Bill bill =
        SystemCallAccounting.bill(tenant, path, most, cost.orElse(0L))
            .withReplay(where.replay())
            .paidBy(payer);
    try (var reservation =
        accounting.reserve(cost.isPresent() ? bill : bill.withUnpricedModel(name))) {
      return model.of(
          texts,
          call -> {
            long tokens = call.inputTokens() > 0 ? call.inputTokens() : most;
            if (call.status() == 200) {
              reservation.used(
                  tokens, prices.costMicros(name, TokenUsage.of(tokens, 0)).orElse(0L));
            } else if (call.status() < 500) {
              reservation.refund();
            }
            calls.accept(call.paidBy(payer));
          });
    }
  }
}
