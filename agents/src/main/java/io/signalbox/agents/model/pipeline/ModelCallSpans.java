package io.signalbox.agents.model.pipeline;

import io.signalbox.agents.model.provider.ProviderContact;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.model.routing.ModelFallbackRouter.Attempt;
import io.signalbox.agents.trace.SpanContentGate;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.trace.Traces;
import java.net.URI;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import kamon.Kamon;
import kamon.trace.Span;

/**
 * Describes an attempt as a child of the current span, following OpenTelemetry's conventions for
 * generative AI. The span does not name the end user.
 */
public final class ModelCallSpans {
  /** The names that the conventions require, by the kind of provider. */
  private static final Map<String, String> WELL_KNOWN =
      Map.of(
          "anthropic",
          "anthropic",
          "azure",
          "azure.ai.openai",
          "bedrock",
          "aws.bedrock",
          "gemini",
          "gcp.gemini",
          "mistral",
          "mistral_ai",
          "vertex",
          "gcp.vertex_ai");

  private ModelCallSpans() {}

  /** Opens the span of an attempt with {@code provider/model}, before it is sent. */
  static Span start(ModelCaller caller, String target, Instant at) {
    String model = target.substring(target.indexOf('/') + 1);
    String operation = operation(caller.api());
    String name = operation + " " + model;
    Span span = Kamon.clientSpanBuilder(name, "signalbox.model").doNotTrackMetrics().start(at);
    if (Traces.sampledId(Traces.sample(span)).isPresent()) {
      span.tag("gen_ai.operation.name", operation).tag("gen_ai.request.model", model);
      addCaller(span, caller);
    }
    return span;
  }

  /** Reports a call that is refused before it is sent. */
  public static void reportRefusal(ModelCaller caller, int status, ErrorCode code) {
    Span span = start(caller, caller.origin().requestedModel(), NodeClock.now());
    Traces.fail(span, String.valueOf(status), code).finish(NodeClock.now());
  }

  /** Reports such a call, unless it only waits for a limit and will be tried again. */
  public static void reportRefusal(ModelCaller caller, ModelAnswer.Failed refusal) {
    if (refusal.limited().filter(LimitExceeded::waits).isEmpty()) {
      reportRefusal(caller, refusal.status(), refusal.errorCode());
    }
  }

  static <T> void finish(
      Span span,
      ModelCall<T, ?> call,
      Attempt attempt,
      ModelCallRecord entry,
      ProviderResult<T> result) {
    if (Traces.sampledId(span).isEmpty()) {
      return;
    }
    addProvider(span, attempt.target().model().split("/", 2)[0], result.contact());
    addUsage(span, entry);
    call.describe(span, attempt);
    switch (result) {
      case ProviderResult.Answered<T> it -> addReply(span, entry.api(), it.reply());
      case ProviderResult.Failed<T> it ->
          Traces.fail(span, String.valueOf(it.status()), it.failure().errorCode());
    }
    Instant end = entry.result().startedAt().plus(entry.result().latency());
    SpanContentGate.finish(span, end, () -> call.addContent(span, result));
  }

  private static String operation(ModelApi api) {
    return api.isConversation()
        ? "chat"
        : api == ModelApi.COMPLETIONS ? "text_completion" : api.id();
  }

  /** Many vendors speak OpenAI's API, so a provider of that kind keeps its given name. */
  static String providerName(String name, ProviderContact contact) {
    boolean isOpenAi =
        contact.address().filter(it -> "api.openai.com".equals(it.getHost())).isPresent();
    return isOpenAi ? "openai" : WELL_KNOWN.getOrDefault(contact.kind(), name);
  }

  private static void addProvider(Span span, String name, ProviderContact contact) {
    span.tag("gen_ai.provider.name", providerName(name, contact)).tag("signalbox.provider", name);
    contact
        .address()
        .ifPresent(it -> span.tag("server.address", it.getHost()).tag("server.port", port(it)));
    var firstToken = contact.firstToken();
    firstToken.ifPresent(
        it ->
            span.tag("gen_ai.request.stream", true)
                .tag(Traces.FIRST_CHUNK, String.valueOf(it.toNanos() / 1e9)));
  }

  private static int port(URI address) {
    int standard = "https".equals(address.getScheme()) ? 443 : 80;
    return address.getPort() < 0 ? standard : address.getPort();
  }

  private static void addCaller(Span span, ModelCaller caller) {
    ModelCallRecord.Origin origin = caller.origin();
    span.tag("signalbox.tenant", origin.tenant())
        .tag("signalbox.caller", origin.owner().principal());
    origin.owner().team().ifPresent(it -> span.tag("signalbox.team", it));
    origin.run().ifPresent(it -> span.tag("signalbox.run.id", it));
    origin.agent().ifPresent(it -> span.tag("gen_ai.agent.name", it));
    caller.request().ifPresent(it -> span.tag("gen_ai.conversation.id", it.thread()));
  }

  private static void addUsage(Span span, ModelCallRecord entry) {
    TokenUsage usage = entry.usage();
    span.tag("gen_ai.usage.input_tokens", usage.input())
        .tag("gen_ai.usage.output_tokens", usage.output());
    addCount(span, "gen_ai.usage.cache_read.input_tokens", usage.cachedInput());
    addCount(span, "gen_ai.usage.cache_write.input_tokens", usage.cacheWrite());
    addCount(span, "gen_ai.usage.reasoning.output_tokens", usage.reasoning());
    entry.costMicros().ifPresent(it -> span.tag("signalbox.cost.microdollars", it));
  }

  private static void addCount(Span span, String attribute, long tokens) {
    if (tokens > 0) {
      span.tag(attribute, tokens);
    }
  }

  private static void addReply(Span span, ModelApi api, ModelReply reply) {
    if (!reply.model().isEmpty()) {
      span.tag("gen_ai.response.model", reply.model());
    }
    if (!reply.id().isEmpty()) {
      span.tag("gen_ai.response.id", reply.id());
    }
    if (api.isConversation()) {
      span.tag(Traces.FINISH_REASONS, reply.finish().reason().name().toLowerCase(Locale.ROOT));
    }
  }
}
