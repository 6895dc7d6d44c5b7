package io.signalbox.evaluation;

import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A request to evaluate a suite.
 *
 * @param cases the names of the selected cases; empty for all
 */
record EvaluationRequest(Evaluation.Settings settings, Set<String> cases) {
  static final int MAX_REPEATS = 100;
  static final Duration STANDARD_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration MAX_TIMEOUT = Duration.ofHours(2);
  private static final Pattern MEMBER =
      Pattern.compile("(agent|crew)/(?:" + ResourceNames.PATTERN + ")");

  EvaluationRequest {
    cases = Set.copyOf(cases);
  }

  static EvaluationRequest read(JsonFieldReader fields) {
    Evaluation.Subject subject = readSubject(fields.nestedObject("subject"));
    ReplayOptions options = ReplayOptions.read(fields);
    if (!options.standIns().isEmpty()) {
      fields.addError("standIns", "belong to a case");
    }
    TextRules.refuse(fields);
    boolean isRecording = subject.kind() == Evaluation.Kind.RECORDING;
    if (isRecording
        && !List.of(ReplayOptions.LIVE, ReplayOptions.RECORDED).contains(options.model())) {
      fields.addError(
          "model", "cannot be chosen for the subject recording; use a model comparison");
    }
    Duration timeout = fields.duration("timeout").orElse(STANDARD_TIMEOUT);
    if (timeout.toSeconds() < 1 || timeout.compareTo(MAX_TIMEOUT) > 0) {
      fields.addError("timeout", "must be from PT1S to " + MAX_TIMEOUT);
    }
    Optional<Long> budget = readBudget(fields);
    boolean isPerTrial = fields.flag("budgetPerTrial", false);
    if (isPerTrial && budget.isEmpty()) {
      fields.addError("budgetPerTrial", "needs a budget");
    }
    String model = isRecording ? ReplayOptions.RECORDED : options.model();
    int repeats = fields.integer("repeats", 1, 1, MAX_REPEATS);
    int parallelism = fields.integer("parallelism", 4, 1, 32);
    double minPassRate = readPassRate(fields);
    var limits = new Evaluation.Limits(budget, Optional.of(true).filter(_ -> isPerTrial), timeout);
    var settings =
        new Evaluation.Settings(
            subject, model, options.liveReads(), false, repeats, parallelism, minPassRate, limits);
    return new EvaluationRequest(settings, Set.copyOf(fields.texts("cases")));
  }

  private static Evaluation.Subject readSubject(JsonFieldReader fields) {
    String name = fields.requiredChoice("kind", List.of("external", "recording", "agent", "crew"));
    fields.ignore("digest", "model", "membersDigest");
    Evaluation.Kind kind = Evaluation.Kind.valueOf(name.toUpperCase(Locale.ROOT));
    if (kind != Evaluation.Kind.AGENT && kind != Evaluation.Kind.CREW) {
      return Evaluation.Subject.of(kind, Optional.empty());
    }
    fields.requiredText("name");
    Optional<String> member = fields.matching("member", MEMBER, "must be agent/NAME or crew/NAME");
    List<String> versions = List.of("draft", "live");
    var named = fields.matching("name", ResourceNames.PATTERN, ResourceNames.RULE);
    var version =
        Optional.of(fields.choice("version", member.isEmpty() ? versions : versions.reversed()));
    return new Evaluation.Subject(
        kind, named, version, Optional.empty(), Optional.empty(), member, Optional.empty());
  }

  static double readPassRate(JsonFieldReader fields) {
    double rate = fields.number("minPassRate", 0, 1).map(BigDecimal::doubleValue).orElse(1.0);
    if (rate == 0) {
      fields.addError("minPassRate", "must be above 0");
    }
    return rate;
  }

  static Optional<Long> readBudget(JsonFieldReader fields) {
    return fields.number("budget", 0, 1e6).map(it -> it.movePointRight(6).longValue());
  }

  /** Returns the settings with what was found out about the definition and the cases. */
  Evaluation.Settings resolved(Optional<TrialDefinitions> definitions, boolean hasAllCases) {
    return new Evaluation.Settings(
        definitions.map(it -> it.describe(settings.subject())).orElse(settings.subject()),
        settings.model(),
        settings.liveReads(),
        hasAllCases,
        settings.repeats(),
        settings.parallelism(),
        settings.minPassRate(),
        settings.limits());
  }
}
