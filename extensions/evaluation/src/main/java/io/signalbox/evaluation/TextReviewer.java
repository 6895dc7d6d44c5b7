package io.signalbox.evaluation;

import io.signalbox.evaluation.store.DecisionStore;
import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.replay.ReplayVerdict;
import io.signalbox.replay.TextDecision;
import io.signalbox.replay.TextDifference;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/**
 * Stores and audits the decisions of persons and judges on the texts of one replay. The caller has
 * checked the permissions. Methods block.
 */
record TextReviewer(DecisionStore store, ModelJudge judge, InstantSource clock) {
  private static final int MAX_QUESTIONS = 50;

  /** A replay with the holder of its decisions. */
  record Subject(String run, DecisionStore.Holder holder) {}

  /**
   * The outcome of asking a judge about several texts.
   *
   * @param warnings why texts have stayed undecided
   */
  record Judgement(long costMicros, List<String> warnings) {}

  /** Stores a person's decision. The verdict undecided removes the decision that counts. */
  void decide(
      ApiCall call,
      Subject subject,
      TextDifference text,
      ReplayVerdict verdict,
      Optional<String> reason) {
    var decision =
        new TextDecision(verdict, call.caller().id(), Optional.empty(), clock.instant(), reason);
    store(call, subject, text, decision);
  }

  /** The audit entry has neither the texts nor the reason, because an erasure cannot reach it. */
  private void store(ApiCall call, Subject subject, TextDifference text, TextDecision decision) {
    String target =
        subject.holder() instanceof DecisionStore.OfCase saved
            ? "suite:" + saved.suite()
            : "run:" + subject.run();
    AuditNote note =
        AuditNote.done(call.tenant(), call.caller().id(), "text.decide", target)
            .withRun(subject.run())
            .with("tool", text.tool())
            .with("verdict", decision.verdict().name().toLowerCase(Locale.ROOT));
    AuditNote signed = decision.judge().map(it -> note.with("judge", it)).orElse(note);
    boolean isUndone = decision.verdict() == ReplayVerdict.UNDECIDED;
    store.change(
        subject.holder(), signed, it -> isUndone ? it.without(text) : it.with(text, decision));
  }

  /**
   * Asks a model about each undecided text in turn, as the caller.
   *
   * @param name the beginning of the IDs of the judge's runs, which selects an evaluation's budget
   * @param time no further question is asked after it
   */
  Judgement ask(
      ApiCall call,
      Subject subject,
      List<TextDifference> texts,
      String model,
      String name,
      Duration time) {
    Instant deadline = clock.instant().plus(time);
    List<String> warnings = new ArrayList<>();
    List<TextDifference> open =
        texts.stream().filter(it -> it.verdict() == ReplayVerdict.UNDECIDED).toList();
    long cost = 0;
    int asked = 0;
    for (TextDifference text : open) {
      if (store.load(subject.holder()).byText().containsKey(text.id())) {
        continue;
      }
      if (text.kind() != TextDifference.Kind.TEXT) {
        warnings.add(
            "The change of %s is no free text, so a person must decide it."
                .formatted(text.place()));
        continue;
      }
      if (asked++ == MAX_QUESTIONS || clock.instant().isAfter(deadline)) {
        warnings.add("The judge was not asked about all texts. Ask it again for the others.");
        break;
      }
      RunId run = new RunId(call.tenant(), name + UUID.randomUUID().toString().substring(0, 13));
      store.registerCopy(subject.holder(), run);
      ModelJudge.Opinion opinion = judge.compare(call, run, model, text);
      cost += opinion.costMicros();
      if (opinion.passed().isPresent()) {
        ReplayVerdict verdict =
            opinion.passed().get() ? ReplayVerdict.SAME : ReplayVerdict.DIFFERENT;
        Optional<String> reason = Optional.of(opinion.reasons()).filter(it -> !it.isBlank());
        var decided =
            new TextDecision(
                verdict, call.caller().id(), Optional.of(model), clock.instant(), reason);
        store(call, subject, text, decided);
      } else {
        warnings.add(
            "The judge %s did not decide %s. %s".formatted(model, text.place(), opinion.reasons()));
        if (opinion.failure().equals(Optional.of(ErrorCode.BUDGET_EXCEEDED))) {
          break;
        }
      }
    }
    return new Judgement(cost, warnings);
  }
}
