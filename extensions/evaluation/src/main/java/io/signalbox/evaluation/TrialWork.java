package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Streams;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.evaluation.store.TrialReview;
import io.signalbox.evaluation.suite.SuiteCheck;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.replay.ComparisonOptions;
import io.signalbox.replay.RecordedMessages;
import io.signalbox.replay.RecordingComparator;
import io.signalbox.replay.ReplayComparison;
import io.signalbox.replay.ReplayVerdict;
import io.signalbox.replay.TextDecision;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What an agent did in a trial, and the checks that need nothing else. All methods are pure.
 *
 * @param result the agent's result
 */
record TrialWork(
    JsonNode input,
    Recording recorded,
    Recording replayed,
    ReplayComparison comparison,
    JsonNode result) {
  CheckResult checkEffects(SuiteCheck check, SuiteCheck.SameEffects rule) {
    if (!comparison.same()) {
      // The first divergence may be a read, which alone does not explain the verdict.
      ReplayComparison.Differences effects = comparison.effects();
      Optional<ReplayComparison.Divergence> firstEffect =
          Stream.of(effects.added(), effects.missing(), effects.changed())
              .flatMap(List::stream)
              .min(Comparator.comparingInt(ReplayComparison.Divergence::step));
      var divergences = Stream.concat(comparison.firstDivergence().stream(), firstEffect.stream());
      Stream<String> summaries = divergences.distinct().map(ReplayComparison.Divergence::summary);
      return CheckResult.of(check, false, summaries.collect(Collectors.joining(" ")));
    }
    List<ReplayComparison.Divergence> reworded = comparison.rewordedTexts();
    if (reworded.isEmpty()) {
      return CheckResult.of(check, true, "The effects are the same.");
    }
    String count = reworded.size() + (reworded.size() == 1 ? " effect is" : " effects are");
    return CheckResult.of(
        check, !rule.exactText(), count + " reworded. " + reworded.getFirst().summary());
  }

  /** Returns what decisions can still change. The comparison must have been made without any. */
  TrialReview review(List<SuiteCheck> checks, TextRules rules) {
    TextDecision accepted =
        new TextDecision(ReplayVerdict.SAME, "", Optional.empty(), Instant.EPOCH, Optional.empty());
    Map<String, TextDecision> all = new HashMap<>();
    comparison.texts().forEach(it -> all.put(it.id(), accepted));
    ReplayComparison atBest =
        all.isEmpty()
            ? comparison
            : RecordingComparator.compare(
                recorded, replayed, List.of(), new ComparisonOptions(rules.exclude(), all));
    Stream<SuiteCheck> ofEffects =
        checks.stream().filter(it -> it.rule().equals(new SuiteCheck.SameEffects(false)));
    return new TrialReview(
        ofEffects.map(SuiteCheck::name).findFirst().orElse("sameEffects"),
        atBest.verdict(),
        CheckResult.shorten(atBest.reason()),
        comparison.texts().stream()
            .map(it -> new TrialReview.Text(it.id(), it.place(), TrialWarnings.describe(it)))
            .distinct()
            .toList());
  }

  /**
   * A call that a policy denied counts too, because the agent attempted it. A call that only
   * resembles the check's arguments counts where that fails the check, and never makes it pass.
   */
  CheckResult checkCalls(SuiteCheck check, SuiteCheck.ToolCalls rule) {
    Map<String, JsonNode> schemas = new HashMap<>();
    Stream.of(recorded, replayed)
        .flatMap(it -> it.tools().stream())
        .forEach(it -> schemas.put(it.name(), it.parameters()));
    ArgumentFilter filter = new ArgumentFilter(rule.arguments());
    Function<String, JsonNode> schemaOf = tool -> schemas.getOrDefault(tool, NullNode.instance);
    var named = replayed.toolSteps().filter(it -> GlobPattern.matches(rule.tool(), it.tool()));
    List<RecordedStep.ToolStep> calls =
        named.filter(it -> filter.mayMatch(it.arguments(), schemaOf.apply(it.tool()))).toList();
    long exact = calls.stream().filter(it -> filter.matches(it.arguments())).count();
    boolean hasTooMany = rule.times().filter(it -> calls.size() > it).isPresent();
    boolean passed = !hasTooMany && exact >= rule.times().orElse(1);
    String subject = rule.tool() + (rule.arguments().isEmpty() ? "" : " with " + rule.arguments());
    long count = hasTooMany ? calls.size() : exact;
    String wanted = rule.times().map(String::valueOf).orElse("at least 1");
    var similar =
        calls.stream().filter(it -> !passed && !filter.matches(it.arguments())).findFirst();
    var note = similar.map(it -> " A call has the arguments in another form: " + it.arguments());
    String detail =
        "The number of calls of %s is %d, and must be %s.".formatted(subject, count, wanted);
    return CheckResult.of(check, passed, detail + note.orElse(""));
  }

  /** Returns a warning for each check of a tool that neither side has offered or called. */
  Stream<String> findUnknownTools(List<SuiteCheck> checks) {
    List<String> known = Stream.of(recorded, replayed).flatMap(TrialWork::toolNames).toList();
    String warning =
        "A check names the tool '%s', but the agent had no such tool. Check the spelling.";
    return checks.stream()
        .map(SuiteCheck::rule)
        .flatMap(
            it -> it instanceof SuiteCheck.ToolCalls rule ? Stream.of(rule.tool()) : Stream.empty())
        .distinct()
        .filter(pattern -> known.stream().noneMatch(it -> GlobPattern.matches(pattern, it)))
        .map(warning::formatted);
  }

  private static Stream<String> toolNames(Recording recording) {
    var requests = recording.modelSteps().flatMap(it -> it.request().fields().stream());
    return Stream.of(
            recording.tools().stream().map(Recording.Tool::name),
            recording.toolSteps().map(RecordedStep.ToolStep::tool),
            requests.flatMap(it -> it.path("tools").findValuesAsText("name").stream()))
        .flatMap(it -> it);
  }

  CheckResult checkCost(SuiteCheck check, SuiteCheck.MaxCost rule) {
    long cost = replayed.usage().costMicros();
    String detail =
        "The model calls cost $%s, and the limit is $%s."
            .formatted(dollars(cost), dollars(rule.micros()));
    return CheckResult.of(check, cost <= rule.micros(), detail);
  }

  static String dollars(long micros) {
    BigDecimal amount = BigDecimal.valueOf(micros, 6).stripTrailingZeros();
    return amount.setScale(Math.max(2, amount.scale())).toPlainString();
  }

  CheckResult checkTurns(SuiteCheck check, SuiteCheck.MaxTurns rule) {
    long turns = replayed.modelSteps().filter(it -> it.api().isConversation()).count();
    String detail =
        "The number of model calls is %d, and the limit is %d.".formatted(turns, rule.turns());
    return CheckResult.of(check, turns <= rule.turns(), detail);
  }

  Map<String, JsonNode> variables() {
    JsonNode recordedResult = recorded.result().orElse(NullNode.getInstance());
    return Map.of("input", input, "recorded", recordedResult, "calls", calls());
  }

  /**
   * Returns what a judge sees. Tool results are left out, because they are not the agent's work.
   */
  JsonNode forJudge() {
    ObjectNode work = Json.object().set("input", input);
    ArrayNode replies = work.putArray("replies");
    for (RecordedStep.ModelStep step : replayed.modelSteps().toList()) {
      String text = RecordedMessages.reply(step).map(ModelReply::text).orElse("");
      if (!text.isBlank()) {
        ObjectNode reply = replies.addObject();
        step.agent().ifPresent(it -> reply.put("agent", it));
        reply.put("text", text);
      }
    }
    return JudgePrompt.withoutEncodedData(
        work.<ObjectNode>set("toolCalls", calls()).set("result", result));
  }

  private JsonNode calls() {
    ArrayNode calls = Json.MAPPER.createArrayNode();
    replayed
        .toolSteps()
        .forEach(it -> calls.addObject().put("tool", it.tool()).set("arguments", it.arguments()));
    return calls;
  }

  /**
   * Tests whether a call has the arguments that a check names. It may have others too. It is pure.
   */
  private record ArgumentFilter(JsonNode wanted) {
    private static final Pattern NUMBER =
        Pattern.compile("[+-]?(\\d{1,400}(\\.\\d{0,400})?|\\.\\d{1,400})([eE][+-]?\\d{1,4})?");

    /** Returns whether the call has the values with their types. */
    boolean matches(JsonNode arguments) {
      return contains(arguments, wanted);
    }

    /**
     * Returns whether a tool could read the values from the call, as by converting "40" to 40 or by
     * using a default of its schema. This is true for every call that {@link #matches}.
     */
    boolean mayMatch(JsonNode arguments, JsonNode schema) {
      return wanted.isEmpty() || resembles(arguments, wanted, schema);
    }

    private static boolean contains(JsonNode actual, JsonNode wanted) {
      return wanted.isObject()
          ? actual.isObject()
              && wanted
                  .propertyStream()
                  .allMatch(it -> contains(actual.path(it.getKey()), it.getValue()))
          : JsonDigest.of(actual).equals(JsonDigest.of(wanted));
    }

    private static boolean resembles(JsonNode given, JsonNode wanted, JsonNode schema) {
      boolean isAbsent = given.isMissingNode() || given.isNull();
      if (wanted.isNull()) {
        return isAbsent;
      }
      JsonNode actual = isAbsent ? schema.path("default") : given;
      if (wanted.isObject()) {
        JsonNode object = actual.isTextual() ? ChatFormat.arguments(actual) : actual;
        JsonNode schemas = schema.path("properties");
        return object.isObject()
            && Streams.stream(wanted.fieldNames())
                .allMatch(it -> resembles(object.path(it), wanted.get(it), schemas.path(it)));
      }
      if (wanted.isArray()) {
        return actual.isArray()
            && actual.size() == wanted.size()
            && IntStream.range(0, wanted.size())
                .allMatch(i -> resembles(actual.get(i), wanted.get(i), schema.path("items")));
      }
      return contains(actual, wanted)
          || isConversion(actual, wanted)
          || isConversion(wanted, actual);
    }

    /** Two texts are never converted, because "1.10" and "1.1" may be versions. */
    private static boolean isConversion(JsonNode text, JsonNode value) {
      if (!text.isTextual()) {
        return false;
      }
      String plain = text.textValue().strip();
      return value.isBoolean()
          ? plain.equalsIgnoreCase(value.asText())
          : value.isNumber()
              && parse(plain)
                  .flatMap(one -> parse(value.asText()).filter(it -> it.compareTo(one) == 0))
                  .isPresent();
    }

    private static Optional<BigDecimal> parse(String text) {
      return Optional.of(text).filter(NUMBER.asMatchPredicate()).map(BigDecimal::new);
    }
  }
}
