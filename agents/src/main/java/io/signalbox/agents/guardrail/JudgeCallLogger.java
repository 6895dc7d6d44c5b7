package io.signalbox.agents.guardrail;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.quota.SystemCallAccounting;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the requests of {@code judge} checks to the call log. A judge may name its model and report
 * its tokens. Otherwise the call is listed under the judge's host and has no price.
 */
public record JudgeCallLogger(
    Function<ModelCallRecord, CompletionStage<?>> log,
    CallLog.Pricing pricing,
    InstantSource clock) {
  private static final Logger LOG = LoggerFactory.getLogger(JudgeCallLogger.class);
  private static final String CALLER = "system:guardrail";
  private static final int CHARACTERS_PER_TOKEN = 4;
  private static final String PROVIDER = "judge/";
  private static final Pattern MODEL = Pattern.compile("\\w[\\w.:@/-]{0,199}");

  /**
   * Blocks until the call is committed. A failure is only logged, so that the score is used.
   *
   * @param response the judge's response, or a missing node
   */
  ModelCallRecord record(
      DetectorDescriptor.Source source, URI url, Instant startedAt, int status, JsonNode response) {
    String judge = PROVIDER + url.getHost();
    String model =
        Optional.ofNullable(response.path("model").textValue())
            .filter(MODEL.asMatchPredicate())
            .map(it -> it.contains("/") ? it : PROVIDER + it)
            .orElse(judge);
    TokenUsage usage =
        TokenUsage.of(
            tokens(response, "input_tokens", "prompt_tokens"),
            tokens(response, "output_tokens", "completion_tokens"));
    Optional<Long> cost =
        usage.equals(TokenUsage.NONE)
            ? Optional.of(0L).filter(_ -> status != 200)
            : pricing.forTenant(source.run().tenant()).costMicros(model, usage);
    ModelCallRecord entry =
        new ModelCallRecord(
            UUID.randomUUID().toString(),
            origin(source, judge),
            Optional.empty(),
            ModelApi.CHAT,
            model,
            new ModelCallRecord.Result(
                status,
                Optional.empty(),
                startedAt,
                Duration.between(startedAt, clock.instant()),
                Optional.empty(),
                false),
            usage,
            cost);
    try {
      Blocking.await(log.apply(entry));
    } catch (RefusalException | CancellationException e) {
      LOG.warn("The call log may lack a call of {}: {}", judge, e.getMessage());
    }
    return entry;
  }

  /**
   * Returns the bill of one request. The judge's model is unknown until it answers, so the smallest
   * cost is reserved, which only an exhausted budget refuses.
   */
  static Bill bill(DetectorDescriptor.Source source, URI url, String text) {
    ModelCallRecord.Origin origin = origin(source, PROVIDER + url.getHost());
    Map<String, String> path =
        new HashMap<>(
            Map.of(
                Budget.KEY,
                CALLER,
                Budget.MODEL,
                origin.requestedModel(),
                Budget.NAMESPACE,
                origin.namespace()));
    origin.run().ifPresent(it -> path.put(Budget.RUN, it));
    origin.agent().ifPresent(it -> path.put(Budget.AGENT, it));
    return SystemCallAccounting.bill(
            origin.tenant(), path, text.length() / CHARACTERS_PER_TOKEN + 1L, 1)
        .withReplay(source.where().replay())
        .withAncestors(source.where().namespaces(), Optional.empty())
        .paidBy(origin.owner());
  }

  private static ModelCallRecord.Origin origin(DetectorDescriptor.Source source, String judge) {
    Guardrail.Location where = source.where();
    return new ModelCallRecord.Origin(
        source.run().tenant(),
        Optional.of(source.run().id()).filter(it -> !it.isEmpty()),
        where.payer().orElse(Owner.of(CALLER)),
        where.namespace().isEmpty() ? MessageOrigin.SYSTEM_NAMESPACE : where.namespace(),
        Optional.of(where.agent()).filter(it -> !it.isEmpty()),
        judge,
        Map.of());
  }

  private static long tokens(JsonNode response, String name, String chatName) {
    JsonNode usage = response.path("usage");
    return Math.clamp(usage.path(name).asLong(usage.path(chatName).asLong()), 0, Integer.MAX_VALUE);
  }
}
