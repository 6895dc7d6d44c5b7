package io.signalbox.evaluation.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.signalbox.protocol.Json;
import io.signalbox.replay.ReplayConclusion;
import io.signalbox.replay.ReplayVerdict;
import io.signalbox.replay.TextDecision;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of a trial's comparison with which it is graded again after each decision, without its
 * run. All methods are pure.
 *
 * @param name the name of the check that reports the verdict, which is the trial's first
 * @param verdict together with {@code reason}, the comparison's outcome if all texts are accepted
 */
public record TrialReview(String name, ReplayVerdict verdict, String reason, List<Text> texts) {
  /** The field of a trial's stored content. */
  public static final String FIELD = "review";

  /** A text that differs, with a short description of the change. */
  public record Text(String id, String place, String change) {}

  public TrialReview {
    texts = List.copyOf(texts);
  }

  /** Returns the result that follows from these decisions. One without a review stays as it is. */
  public static Trial.Result grade(Trial.Result result, Map<String, TextDecision> decisions) {
    if (!(result.content().orElse(null) instanceof ObjectNode stored) || !stored.has(FIELD)) {
      return result;
    }
    ObjectNode content = stored.deepCopy();
    TrialReview review = Json.MAPPER.convertValue(content.get(FIELD), TrialReview.class);
    ReplayConclusion conclusion = review.conclude(decisions);
    ArrayNode checks = content.withArray("checks");
    if (checks.path(0).has("verdict")) {
      checks.remove(0);
    }
    Optional<JsonNode> failed =
        checks.valueStream().filter(it -> !it.path("passed").asBoolean()).findFirst();
    ObjectNode own =
        checks
            .insertObject(0)
            .put("type", "sameEffects")
            .put("name", review.name)
            .put("passed", conclusion.verdict() == ReplayVerdict.SAME)
            .put("detail", conclusion.reason())
            .set("verdict", Json.tree(conclusion.verdict()));
    List<String> judges = review.findJudges(decisions);
    if (!judges.isEmpty()) {
      own.put("opinionOf", String.join(", ", judges));
    }
    content.put("undecidedTexts", review.select(ReplayVerdict.UNDECIDED, decisions).size());
    content.remove("detail");
    Trial.Status status = Trial.Status.PASSED;
    Optional<String> detail = Optional.empty();
    if (failed.isPresent() || conclusion.verdict() != ReplayVerdict.SAME) {
      boolean isOpen = failed.isEmpty() && conclusion.verdict() == ReplayVerdict.UNDECIDED;
      status = isOpen ? Trial.Status.UNDECIDED : Trial.Status.FAILED;
      detail = Optional.of(isOpen ? "The verdict is undecided." : "A check failed.");
      JsonNode cause = failed.orElse(own);
      content.put("detail", cause.path("name").asText() + ": " + cause.path("detail").asText());
    }
    return new Trial.Result(
        status, detail, result.costMicros(), Optional.of(content), result.notes());
  }

  /** Returns whether the verdict depends only on texts that have no decision yet. */
  public boolean awaitsDecisions(Map<String, TextDecision> decisions) {
    return verdict == ReplayVerdict.SAME
        && conclude(decisions).verdict() == ReplayVerdict.UNDECIDED;
  }

  /** Adds the text that causes the verdict to the comparison's reason. */
  private ReplayConclusion conclude(Map<String, TextDecision> decisions) {
    var different = select(ReplayVerdict.DIFFERENT, decisions).stream().map(Text::place).toList();
    int undecided = select(ReplayVerdict.UNDECIDED, decisions).size();
    var actual = new ReplayConclusion(verdict, reason).withTexts(different, undecided);
    return actual.verdict() == verdict
        ? actual
        : new ReplayConclusion(
            actual.verdict(),
            actual.reason() + " " + select(actual.verdict(), decisions).getFirst().change());
  }

  private List<Text> select(ReplayVerdict wanted, Map<String, TextDecision> decisions) {
    Map<String, ReplayVerdict> verdicts = Maps.transformValues(decisions, TextDecision::verdict);
    return texts.stream()
        .filter(it -> verdicts.getOrDefault(it.id(), ReplayVerdict.UNDECIDED) == wanted)
        .toList();
  }

  private List<String> findJudges(Map<String, TextDecision> decisions) {
    var decided = texts.stream().flatMap(it -> Stream.ofNullable(decisions.get(it.id())));
    return decided.flatMap(it -> it.judge().stream()).distinct().toList();
  }
}
