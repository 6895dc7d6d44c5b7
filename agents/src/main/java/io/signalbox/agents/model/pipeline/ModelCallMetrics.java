package io.signalbox.agents.model.pipeline;

import com.google.common.base.Suppliers;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.trace.Traces;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import kamon.Kamon;
import kamon.metric.Counter;
import kamon.metric.Metric;
import kamon.metric.Timer;
import kamon.tag.TagSet;

/** Counts and times the attempts of model calls by provider, model and team. */
final class ModelCallMetrics {
  private static final Metric.Counter CALLS =
      Kamon.counter("signalbox.model.calls", "Number of model calls.");
  private static final Metric.Counter TOKENS =
      Kamon.counter("signalbox.model.tokens", "Number of input and output tokens of model calls.");
  private static final Metric.Counter CACHE_TOKENS =
      Kamon.counter(
          "signalbox.model.cache.tokens", "Input tokens read from or written to a prompt cache.");
  private static final Metric.Counter COST =
      Kamon.counter(
          "signalbox.model.cost.microdollars", "Cost of model calls in millionths of a dollar.");
  private static final Metric.Timer DURATION =
      Kamon.timer(
          "signalbox.model.call.duration", "Time from the start of a model call to its response.");
  private static final Metric.Timer FIRST_TOKEN =
      Kamon.timer(
          "signalbox.model.time.to.first.token",
          "Time from the start of a streamed model call to its first output.");

  private static final ModelMetricLabels LABELS = new ModelMetricLabels();

  /** The instruments are kept, because Kamon would hash their tags again for every value. */
  private static final Map<ModelMetricLabels.Labels, ModelCallMetrics> SERIES =
      new ConcurrentHashMap<>();

  private final TagSet tags;
  private final Map<String, Counter> calls = new ConcurrentHashMap<>();
  private final Counter input;
  private final Counter output;
  private final Counter cacheRead;
  private final Counter cacheWrite;
  private final Counter cost;
  private final Timer duration;
  private final Supplier<Timer> firstToken;

  private ModelCallMetrics(ModelMetricLabels.Labels labels) {
    TagSet model = TagSet.of("provider", labels.provider()).withTag("model", labels.model());
    tags = labels.team().isEmpty() ? model : model.withTag("team", labels.team());
    input = TOKENS.withTags(tags.withTag("direction", "in"));
    output = TOKENS.withTags(tags.withTag("direction", "out"));
    cacheRead = CACHE_TOKENS.withTags(tags.withTag("direction", "read"));
    cacheWrite = CACHE_TOKENS.withTags(tags.withTag("direction", "write"));
    cost = COST.withTags(tags);
    duration = DURATION.withTags(tags);
    firstToken = Suppliers.memoize(() -> FIRST_TOKEN.withTags(tags));
  }

  static void record(
      String model, boolean isConfigured, ModelCallRecord entry, ProviderResult<?> result) {
    String team = entry.origin().owner().team().orElse("");
    var labels = LABELS.of(model, isConfigured, result.status() == 200, team);
    SERIES.computeIfAbsent(labels, ModelCallMetrics::new).add(entry, label(result));
    if (Traces.isExporting() && entry.api().isConversation()) {
      recordInference(labels, entry, result);
    }
  }

  /** Records the metrics of OpenTelemetry's conventions for generative AI. */
  private static void recordInference(
      ModelMetricLabels.Labels labels, ModelCallRecord entry, ProviderResult<?> result) {
    String prefix = "gen_ai.client.inference.";
    String provider = ModelCallSpans.providerName(labels.provider(), result.contact());
    TagSet tags =
        TagSet.of("gen_ai.operation.name", "chat")
            .withTag("gen_ai.provider.name", provider)
            .withTag("gen_ai.request.model", labels.model());
    TagSet ended = result.status() == 200 ? tags : tags.withTag("error.type", label(result));
    Kamon.timer(prefix + "duration").withTags(ended).record(entry.result().latency().abs());
    var firstChunk = entry.result().firstToken();
    firstChunk.ifPresent(
        it -> Kamon.timer(prefix + "time_to_first_chunk").withTags(tags).record(it));
    TagSet tokens = tags.withTag("gen_ai.token.modality", "unknown");
    Kamon.counter(prefix + "usage.input_tokens").withTags(tokens).increment(entry.usage().input());
    Kamon.counter(prefix + "usage.output_tokens")
        .withTags(tokens)
        .increment(entry.usage().output());
  }

  private static String label(ProviderResult<?> result) {
    if (result instanceof ProviderResult.Answered<?> it) {
      return it.reply().finish().reason() == ModelReply.FinishReason.TOOL_CALLS
          ? "tool_calls"
          : "text";
    }
    return String.valueOf(result.status());
  }

  private void add(ModelCallRecord entry, String result) {
    calls.computeIfAbsent(result, it -> CALLS.withTags(tags.withTag("result", it))).increment();
    input.increment(entry.usage().input());
    output.increment(entry.usage().output());
    cacheRead.increment(entry.usage().cachedInput());
    cacheWrite.increment(entry.usage().cacheWrite());
    cost.increment(entry.costMicros().orElse(0L));
    duration.record(
        Math.max(0, entry.result().latency().toNanos())); // The clock may have been set back.
    entry.result().firstToken().ifPresent(it -> firstToken.get().record(it));
  }

  /**
   * Chooses the labels of model metrics. Clients can send any model name, and every combination of
   * labels is kept for the life of the process, so names beyond fixed limits become {@code other}.
   * It is safe for concurrent use.
   */
  static final class ModelMetricLabels {
    static final int MAX_CONFIGURED_MODELS = 200;
    static final int MAX_DISCOVERED_MODELS = 50;
    static final int MAX_PROVIDERS = 50;
    static final int MAX_TEAM_SERIES = 500;

    private static final String OTHER = "other";
    private static final Pattern NAME = Pattern.compile("[\\w.:@/+-]{1,200}");

    /** The labels of one series. The team is empty if no team pays. */
    record Labels(String provider, String model, String team) {}

    private final Set<String> configured = ConcurrentHashMap.newKeySet();
    private final Set<String> discovered = ConcurrentHashMap.newKeySet();
    private final Set<String> providers = ConcurrentHashMap.newKeySet();
    private final Set<Labels> teams = ConcurrentHashMap.newKeySet();

    /**
     * Returns the labels for {@code provider/model}. A model that is not configured is named once
     * it has answered. Some servers answer to any name, so such models have a limit of their own.
     */
    Labels of(String model, boolean isConfigured, boolean hasAnswered, String team) {
      boolean isNamed =
          configured.contains(model)
              || discovered.contains(model)
              || (NAME.matcher(model).matches()
                  && (isConfigured
                      ? admit(configured, model, MAX_CONFIGURED_MODELS)
                      : hasAnswered && admit(discovered, model, MAX_DISCOVERED_MODELS)));
      int slash = model.indexOf('/');
      String provider = model.substring(0, slash);
      Labels labels =
          isNamed
              ? new Labels(provider, model.substring(slash + 1), team)
              : new Labels(
                  admit(providers, provider, MAX_PROVIDERS) ? provider : OTHER, OTHER, team);
      return team.isEmpty() || admit(teams, labels, MAX_TEAM_SERIES)
          ? labels
          : new Labels(labels.provider(), labels.model(), OTHER);
    }

    private <T> boolean admit(Set<T> known, T value, int limit) {
      if (!known.contains(value)) {
        synchronized (this) {
          if (known.size() < limit) {
            known.add(value);
          }
        }
      }
      return known.contains(value);
    }
  }
}
