package io.signalbox.evaluation.store;

import static io.signalbox.replay.ReplayVerdict.DIFFERENT;
import static io.signalbox.replay.ReplayVerdict.SAME;
import static io.signalbox.replay.ReplayVerdict.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.replay.ReplayVerdict;
import io.signalbox.replay.TextDecision;
import io.signalbox.replay.TextDifference;
import io.signalbox.runtime.catalog.publication.TrialScore;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TextDecisionsTest {
  private static final TextDifference MAIL = text("It is paid.");

  private static TextDifference text(String replayed) {
    String id = TextDifference.id("mail", "/body", "We paid.", replayed);
    return new TextDifference(
        id,
        TextDifference.Kind.TEXT,
        Optional.of(0),
        "mail",
        "/body",
        "We paid.",
        replayed,
        UNDECIDED,
        Optional.empty());
  }

  private static TextDecision person(ReplayVerdict verdict) {
    return new TextDecision(verdict, "user:a", Optional.empty(), Instant.EPOCH, Optional.empty());
  }

  private static TextDecision judge(ReplayVerdict verdict) {
    return new TextDecision(
        verdict, "user:a", Optional.of("route/j"), Instant.EPOCH, Optional.of("Why."));
  }

  private static Trial.Result trial(ReplayVerdict atBest, boolean passesOthers) {
    ObjectNode content = Json.object();
    content.putArray("checks").addObject().put("name", "cost").put("passed", passesOthers);
    content.set(
        TrialReview.FIELD,
        Json.tree(
            new TrialReview(
                "sameEffects",
                atBest,
                "Why.",
                List.of(new TrialReview.Text(MAIL.id(), "mail:/body", "")))));
    return new Trial.Result(Trial.Status.PASSED, Optional.empty(), 0, Optional.of(content));
  }

  @Test
  void aPersonWinsOverAJudgeUntilTheDecisionIsUndone() {
    TextDecisions both = TextDecisions.NONE.with(MAIL, person(DIFFERENT)).with(MAIL, judge(SAME));

    assertThat(both.byText()).isEqualTo(Map.of(MAIL.id(), person(DIFFERENT)));
    assertThat(both.without(MAIL).byText()).isEqualTo(Map.of(MAIL.id(), judge(SAME)));
    assertThat(both.without(MAIL).without(MAIL).byText()).isEmpty();
  }

  @Test
  void aSecondJudgeCannotAcceptWhatTheFirstHasRejected() {
    assertThat(TextDecisions.NONE.with(MAIL, judge(DIFFERENT)).with(MAIL, judge(SAME)).byText())
        .containsEntry(MAIL.id(), judge(DIFFERENT));
  }

  @Test
  void onlyTheDecisionsOfJudgesMakeWayForNewOnes() {
    String half = "x".repeat(900_000);
    TextDecisions full =
        TextDecisions.NONE
            .with(text(half + 1), person(SAME))
            .with(text(half + 2), judge(SAME))
            .with(text(half + 3), person(SAME));

    assertThat(full.byText()).containsOnlyKeys(text(half + 1).id(), text(half + 3).id());
    assertThatThrownBy(() -> full.with(text(half + 4), judge(SAME)))
        .isInstanceOf(RefusalException.class);
  }

  @Test
  void anImportReplacesOnlyTheDecisionsOfTheLastImport() {
    TextDifference other = text("It was paid.");
    ObjectNode file =
        Json.object()
            .set(
                TextDecisions.FIELD,
                TextDecisions.NONE.with(MAIL, person(SAME)).with(other, judge(SAME)).toFile());
    TextDecisions own = TextDecisions.NONE.with(MAIL, person(DIFFERENT));
    TextDecisions merged = own.withImported(TextDecisions.readFile(JsonFieldReader.of(file)));

    assertThat(merged.byText()).containsEntry(MAIL.id(), person(DIFFERENT)).containsKey(other.id());
    assertThat(merged.withImported(TextDecisions.NONE)).isEqualTo(own);
  }

  @Test
  void aTrialFollowsEachDecisionAndKeepsItsOtherChecks() {
    Trial.Result open = TrialReview.grade(trial(SAME, true), Map.of());
    Trial.Result rejected = TrialReview.grade(open, Map.of(MAIL.id(), judge(DIFFERENT)));
    Trial.Result accepted = TrialReview.grade(rejected, Map.of(MAIL.id(), person(SAME)));

    assertThat(List.of(open.status(), rejected.status(), accepted.status()))
        .containsExactly(Trial.Status.UNDECIDED, Trial.Status.FAILED, Trial.Status.PASSED);
    assertThat(TrialReview.grade(accepted, Map.of())).isEqualTo(open);
  }

  @Test
  void noJudgeIsNeededOnceATextIsRejected() {
    TrialReview review =
        new TrialReview(
            "sameEffects",
            SAME,
            "",
            List.of(
                new TrialReview.Text("a", "mail:/body", ""),
                new TrialReview.Text("b", "mail:/body", "")));

    assertThat(review.awaitsDecisions(Map.of("a", person(SAME)))).isTrue();
    assertThat(review.awaitsDecisions(Map.of("a", person(DIFFERENT)))).isFalse();
  }

  @Test
  void theRemovalOfAJudgeKeepsTheDecisionsOfOthers() {
    TextDecisions own = TextDecisions.NONE.with(MAIL, person(SAME));
    TextDecisions all = own.with(text("Other."), judge(SAME));

    assertThat(all.withoutJudge("route/j")).isEqualTo(own);
    assertThat(all.withoutJudge("route/k")).isEqualTo(all);
  }

  @Test
  void anAcceptedTextSavesNoTrialThatHasAnotherFault() {
    Map<String, TextDecision> accepted = Map.of(MAIL.id(), person(SAME));

    assertThat(TrialReview.grade(trial(SAME, false), accepted).status())
        .isEqualTo(Trial.Status.FAILED);
    assertThat(TrialReview.grade(trial(DIFFERENT, true), accepted).status())
        .isEqualTo(Trial.Status.FAILED);
    assertThat(TrialReview.grade(trial(UNDECIDED, true), accepted).status())
        .isEqualTo(Trial.Status.UNDECIDED);
  }

  @Test
  void anUndecidedTrialKeepsItsEvaluationFromPassingAtAnyRate() {
    assertThat(new TrialScore(10, 9, 9, 1).findShortfall(0.5))
        .get()
        .asString()
        .contains("undecided");
    assertThat(new TrialScore(10, 9, 2, 1).awaitsDecisions(0.5)).isFalse();
    assertThat(new TrialScore(10, 9, 2, 1).findShortfall(0.5)).get().asString().contains("below");
  }
}
