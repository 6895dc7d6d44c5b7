package io.signalbox.evaluation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.suite.SuiteCheck;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.replay.RecordingComparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SameEffectsCheckTest {
  private static final RecordedStep MAIL = call("mail", "We have paid your invoice.");

  private static RecordedStep call(String tool, String body) {
    return new RecordedStep.ToolStep(
        tool,
        Optional.empty(),
        Json.object().put("body", body),
        !tool.equals("look"),
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        0,
        Optional.empty());
  }

  private static Recording of(RecordedStep... steps) {
    return new Recording(
        Recording.VERSION,
        new Recording.Source("job", "old", List.of(), List.of()),
        Json.object(),
        List.of(),
        List.of(steps),
        Optional.empty(),
        0);
  }

  private static CheckResult check(boolean exactText, Recording recorded, Recording replayed) {
    ObjectNode json = Json.object().put("type", "sameEffects").put("exactText", exactText);
    SuiteCheck check = SuiteCheck.parse(Json.MAPPER.createArrayNode().add(json)).getFirst();
    return new TrialWork(
            Json.object(),
            recorded,
            replayed,
            RecordingComparator.compare(recorded, replayed),
            Json.object())
        .checkEffects(check, (SuiteCheck.SameEffects) check.rule());
  }

  @Test
  void aRewordedEffectIsCountedAndFailsOnlyWithExactText() {
    Recording reworded = of(call("mail", "Your invoice is paid."));

    assertThat(check(false, of(MAIL), reworded).passed()).isTrue();
    assertThat(check(false, of(MAIL), reworded).detail()).startsWith("1 effect is reworded.");
    assertThat(check(true, of(MAIL), reworded).passed()).isFalse();
    assertThat(check(true, of(MAIL), of(MAIL)).passed()).isTrue();
  }

  @Test
  void aFailureNamesTheEffectBesideAnEarlierRead() {
    assertThat(check(false, of(call("look", "a"), MAIL), of()).detail())
        .contains("does not call look", "does not call mail");
  }
}
