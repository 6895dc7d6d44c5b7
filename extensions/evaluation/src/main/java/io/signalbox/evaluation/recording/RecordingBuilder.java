package io.signalbox.evaluation.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Comparators;
import io.signalbox.formats.codec.LocalCallFormats;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.blob.JsonSizeEstimator;
import io.signalbox.protocol.job.ToolResultNormalizer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.recording.RecordedReply;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ReplayMatch;
import io.signalbox.protocol.run.Usage;
import io.signalbox.replay.RecordedMessages;
import io.signalbox.replay.RequestFeatures;
import io.signalbox.runtime.modelcall.taint.LocalToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Builds a recording step by step, and stores each message of a conversation once. */
final class RecordingBuilder {
  private static final long MAX_BYTES = 24 << 20;
  private static final int RECENT_REQUESTS = 16;

  private final List<RecordedStep> steps = new ArrayList<>();
  private final Deque<Earlier> recent = new ArrayDeque<>();
  private final Map<String, Integer> awaitedResults = new HashMap<>();
  private Optional<Instant> first = Optional.empty();
  private Instant last = Instant.EPOCH;
  private long bytes;

  private record Earlier(int index, List<JsonNode> messages, JsonNode fields) {}

  /** A model call with its whole request. */
  record ModelCall(
      ModelApi api,
      String model,
      Optional<String> agent,
      ObjectNode request,
      Outcome outcome,
      Usage usage,
      Optional<ReplayMatch> match) {}

  static RefusalException unavailable(String cause) {
    return RefusalException.conflict(cause).withCode(ErrorCode.RECORDING_UNAVAILABLE);
  }

  /** Returns how a replay matched a model call, given the metadata of its answer. */
  static Optional<ReplayMatch> matchIn(JsonNode metadata) {
    return Stream.of(ReplayMatch.EXACT, ReplayMatch.SIMILAR)
        .filter(it -> Json.tree(it).equals(metadata.get(RecordedReply.FIELD)))
        .findFirst();
  }

  /** Returns the time from the first step's start to this moment. */
  long offsetMs(Instant at) {
    return Duration.between(first.orElse(at), at).toMillis();
  }

  /** Adds a step, and returns its index. */
  int add(RecordedStep step, Instant startedAt) {
    bytes += JsonSizeEstimator.estimate(Json.tree(step), MAX_BYTES);
    if (bytes > MAX_BYTES || steps.size() == Recording.MAX_STEPS) {
      throw unavailable(
          "The recording would have more than %d steps or %d MiB. Record smaller pieces of work."
              .formatted(Recording.MAX_STEPS, MAX_BYTES >> 20));
    }
    first = first.or(() -> Optional.of(startedAt));
    last = Comparators.max(last, startedAt.plusMillis(step.latencyMs()));
    steps.add(step);
    return steps.size() - 1;
  }

  int addModelCall(ModelCall call, Instant startedAt, long latencyMs) {
    takeLocalResults(call);
    JsonNode list = call.request().path(call.api().messagesField());
    List<JsonNode> messages = list.isArray() ? list.valueStream().toList() : List.of();
    ObjectNode fields = Json.object().setAll(call.request());
    if (!messages.isEmpty()) {
      fields.remove(call.api().messagesField());
    }
    Optional<Earlier> base =
        recent.stream().max(Comparator.comparingInt(it -> sharedCount(it.messages, messages)));
    int shared = base.map(it -> sharedCount(it.messages, messages)).orElse(0);
    boolean isUnchanged = base.filter(it -> it.fields.equals(fields)).isPresent();
    Optional<JsonNode> ownFields = isUnchanged ? Optional.empty() : Optional.of(fields);
    RecordedStep.Request request =
        new RecordedStep.Request(
            base.map(Earlier::index), shared, messages.subList(shared, messages.size()), ownFields);
    var step =
        new RecordedStep.ModelStep(
            call.api(),
            call.model(),
            call.agent(),
            request,
            Optional.of(call.outcome()),
            call.usage(),
            latencyMs,
            call.match());
    int index = add(step, startedAt);
    // A request that this one continues is no better base for any later one.
    base.filter(it -> it.messages.size() == shared).ifPresent(recent::remove);
    recent.addFirst(new Earlier(index, messages, fields));
    if (recent.size() > RECENT_REQUESTS) {
      recent.removeLast();
    }
    return index;
  }

  private static int sharedCount(List<JsonNode> one, List<JsonNode> other) {
    int count = 0;
    while (count < Math.min(one.size(), other.size()) && one.get(count).equals(other.get(count))) {
      count++;
    }
    return count;
  }

  /**
   * Adds the calls of a reply that its client executes itself.
   *
   * @param decisions the run's decisions on those calls that were held or denied, by their ids
   */
  void addLocalCalls(
      int modelStep, Instant at, Predicate<String> isLocal, Map<String, JournalledCall> decisions) {
    RecordedStep.ModelStep step = (RecordedStep.ModelStep) steps.get(modelStep);
    for (LocalToolCall call :
        step.response().map(it -> LocalCallFormats.calls(step.api(), it)).orElse(List.of())) {
      if (isLocal.test(call.name())) {
        Optional<JournalledCall> decided = Optional.ofNullable(decisions.get(call.id()));
        RecordedStep.ToolStep local =
            new RecordedStep.ToolStep(
                call.name(),
                Optional.empty(),
                call.arguments(),
                LocalToolRisk.hasEffect(call.name(), call.arguments()),
                true,
                decided.flatMap(JournalledCall::refusedBy),
                decided.flatMap(it -> it.call().approval()),
                decided.flatMap(JournalledCall::outcome),
                Optional.of(modelStep),
                0,
                Optional.empty());
        int index = add(local, at);
        if (local.outcome().isEmpty()) {
          awaitedResults.put(call.id(), index);
        }
      }
    }
  }

  /** The result of a local call is known only from the request that shows it to the model. */
  private void takeLocalResults(ModelCall call) {
    if (awaitedResults.isEmpty()) {
      return;
    }
    for (JsonNode message : RequestFeatures.chatMessages(call.api(), call.request()).reversed()) {
      boolean isResult = message.has("tool_call_id");
      Integer index = isResult ? awaitedResults.remove(message.get("tool_call_id").asText()) : null;
      if (index != null && steps.get(index) instanceof RecordedStep.ToolStep it) {
        String text = ToolResultNormalizer.normalize(ChatFormat.text(message.path("content")));
        JsonNode result =
            text.startsWith("{")
                ? ChatFormat.arguments(TextNode.valueOf(text))
                : TextNode.valueOf(text);
        steps.set(
            index,
            new RecordedStep.ToolStep(
                it.tool(),
                it.agent(),
                it.arguments(),
                it.effect(),
                true,
                it.refusedBy(),
                it.approval(),
                Optional.of(new Outcome.Succeeded(result, Usage.NONE)),
                it.askedBy(),
                0,
                it.match()));
      }
    }
  }

  /** Without an output, the result is the text of the last reply. */
  Recording build(
      Recording.Source source,
      JsonNode input,
      List<Recording.Tool> tools,
      Optional<JsonNode> output) {
    Stream<JsonNode> replies =
        steps.reversed().stream()
            .filter(RecordedStep.ModelStep.class::isInstance)
            .flatMap(it -> RecordedMessages.reply((RecordedStep.ModelStep) it).stream())
            .map(it -> TextNode.valueOf(it.text()));
    Optional<JsonNode> result = output.or(replies::findFirst);
    long duration = first.map(it -> Duration.between(it, last).toMillis()).orElse(0L);
    if (List.of("session", "run").contains(source.kind()) && input instanceof ObjectNode hosted) {
      first.ifPresent(
          it -> hosted.put(Recording.DATE, LocalDate.ofInstant(it, ZoneOffset.UTC).toString()));
    }
    return new Recording(Recording.VERSION, source, input, tools, steps, result, duration);
  }
}
