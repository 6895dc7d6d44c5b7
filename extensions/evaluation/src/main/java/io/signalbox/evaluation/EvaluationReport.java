package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.evaluation.store.EvaluationStore;
import io.signalbox.evaluation.store.Trial;
import io.signalbox.evaluation.store.TrialCounts;
import io.signalbox.evaluation.store.TrialReview;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders evaluations and trials for the API. All methods are pure. */
record EvaluationReport(Evaluation evaluation, List<EvaluationStore.Tally> tallies) {
  static final String INTERRUPTED =
      "Nothing has worked on it for a while, probably because its node or its client stopped.";

  EvaluationReport {
    tallies = List.copyOf(tallies);
  }

  TrialCounts counts() {
    return count(tallies);
  }

  long costMicros() {
    return tallies.stream().mapToLong(EvaluationStore.Tally::costMicros).sum();
  }

  private static TrialCounts count(List<EvaluationStore.Tally> tallies) {
    TrialCounts counts = TrialCounts.NONE;
    for (EvaluationStore.Tally it : tallies) {
      counts = counts.plus(it.status(), it.trials());
    }
    return counts;
  }

  /** Returns why the evaluation has stopped without passing. */
  Optional<String> detail() {
    return switch (evaluation.status()) {
      case RUNNING -> Optional.empty();
      case COMPLETED -> findShortfall();
      case CANCELLED -> evaluation.detail();
      case INTERRUPTED ->
          Optional.of(
              evaluation.detail().orElse(INTERRUPTED)
                  + " Resume it with POST /v1/evaluations/"
                  + evaluation.id()
                  + "/resume.");
    };
  }

  private List<EvaluationStore.Tally> counted() {
    return tallies.stream().filter(it -> !it.wereLeftOut()).toList();
  }

  private Optional<String> findShortfall() {
    List<EvaluationStore.Tally> counted = counted();
    double minPassRate = evaluation.settings().minPassRate();
    return counted.isEmpty() && !tallies.isEmpty()
        ? Optional.of("The client skipped every trial.")
        : count(counted).score().findShortfall(minPassRate).map(it -> it + skipReasons(counted));
  }

  private String skipReasons(List<EvaluationStore.Tally> counted) {
    Evaluation.Limits limits = evaluation.settings().limits();
    String owner = limits.isPerTrial() ? "Each trial" : "The evaluation";
    Optional<String> budget = limits.budgetMicros().map(TrialWork::dollars);
    String overBudget =
        "A budget did not cover the highest possible cost of a model call."
            + budget.map(it -> " " + owner + "'s budget is $" + it + ".").orElse("");
    var reasons = counted.stream().flatMap(it -> it.skipReason().stream()).distinct().limit(3);
    return reasons
        .map(it -> " " + (it.equals(TrialGrader.OVER_BUDGET) ? overBudget : it))
        .collect(Collectors.joining());
  }

  ObjectNode toJson(boolean withCases) {
    Evaluation.Settings settings = evaluation.settings();
    TrialCounts counts = counts();
    ObjectNode json =
        Json.object().put("id", evaluation.id()).put("suite", evaluation.suite().orElse(""));
    json.set("subject", Json.tree(settings.subject()));
    json.put("model", settings.model())
        .put("allCases", settings.hasAllCases())
        .put("repeats", settings.repeats())
        .put("parallelism", settings.parallelism())
        .put("minPassRate", settings.minPassRate());
    settings.limits().budgetMicros().ifPresent(it -> json.put("budget", it / 1e6));
    settings.limits().budgetPerTrial().ifPresent(it -> json.put("budgetPerTrial", it));
    json.put("status", evaluation.status().text());
    detail().ifPresent(it -> json.put("detail", it));
    json.put("passed", evaluation.status() == Evaluation.Status.COMPLETED && detail().isEmpty());
    if (evaluation.status() == Evaluation.Status.COMPLETED
        && count(counted()).score().awaitsDecisions(settings.minPassRate())) {
      json.put("undecided", true);
    }
    TrialWarnings.summarize(tallies).forEach(it -> json.withArray("warnings").add(it));
    ObjectNode trials = json.putObject("trials").put("total", counts.total());
    Stream.of(Trial.Status.values()).forEach(it -> trials.put(it.text(), counts.of(it)));
    addRate(json, counts);
    if (withCases) {
      ArrayNode cases = json.putArray("cases");
      var byCase = tallies.stream().collect(Collectors.groupingBy(EvaluationStore.Tally::caseName));
      for (var it : new TreeMap<>(byCase).entrySet()) {
        TrialCounts own = count(it.getValue());
        ObjectNode row = cases.addObject().put("name", it.getKey()).put("trials", own.judged());
        addRate(row.put("passed", own.of(Trial.Status.PASSED)), own);
      }
    }
    json.put("costMicros", costMicros())
        .put("startedBy", evaluation.startedBy())
        .put("startedAt", evaluation.startedAt().toString());
    evaluation.endedAt().ifPresent(it -> json.put("endedAt", it.toString()));
    return json;
  }

  private static void addRate(ObjectNode json, TrialCounts counts) {
    PassRate.of(counts.of(Trial.Status.PASSED), counts.judged())
        .ifPresent(it -> json.set("passRate", Json.tree(it)));
  }

  /** Renders a trial. Its findings may quote the case, so not every caller sees them. */
  static ObjectNode trialJson(Evaluation evaluation, Trial trial, boolean showsContent) {
    ObjectNode json =
        Json.object()
            .put("number", trial.number())
            .put("case", trial.caseName())
            .put("repeat", trial.repeat())
            .put("status", trial.status().text());
    trial.result().detail().ifPresent(it -> json.put("detail", it));
    if (trial.attempt() > 0) {
      if (TrialRuns.usesJob(evaluation)) {
        json.put("job", TrialRuns.name(evaluation, trial));
      }
      json.put("run", TrialRuns.runId(evaluation, trial));
    }
    var content = trial.result().content().filter(_ -> showsContent);
    content.ifPresent(it -> json.<ObjectNode>setAll((ObjectNode) it).remove(TrialReview.FIELD));
    trial.duration().ifPresent(it -> json.put("durationMs", it.toMillis()));
    return json.put("costMicros", trial.result().costMicros());
  }
}
