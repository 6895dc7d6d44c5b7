package io.signalbox.replay;

import static io.signalbox.replay.RecordingComparatorTest.call;
import static io.signalbox.replay.RecordingComparatorTest.job;
import static io.signalbox.replay.RecordingComparatorTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.recording.Recording;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the comparison of sessions in which a call waited. */
class WaitComparatorTest {
  private static final Recording PLAIN = job(call("pay", "{'amount': 40}", "{}"));

  private static Recording waited(int step, int until, String end) {
    return PLAIN.withInput(
        json(
            "{'waits': [{'waitId': 'w1', 'tool': 'pay', 'for': 'approval', 'step': %d, 'from': 1, 'until': %d, 'end': '%s'}]}"
                .formatted(step, until, end)));
  }

  @Test
  void aRepeatedWaitIsTheSame() {
    for (String end : List.of("decided", "withdrawn", "withdrawnByModel")) {
      ReplayComparison result = RecordingComparator.compare(waited(0, 2, end), waited(0, 2, end));

      assertThat(result.verdict()).isEqualTo(ReplayVerdict.SAME);
      assertThat(result.warnings()).isEmpty();
    }
  }

  @Test
  void aWaitThatIsNotRepeatedOrStillOpenIsUndecidedWithAWarning() {
    assertThat(
            List.of(
                RecordingComparator.compare(waited(0, 2, "decided"), PLAIN),
                RecordingComparator.compare(waited(0, 2, "withdrawnByModel"), PLAIN),
                RecordingComparator.compare(waited(0, 3, "decided"), waited(0, 2, "decided")),
                RecordingComparator.compare(waited(0, 2, "open"), waited(0, 2, "decided"))))
        .allSatisfy(
            it -> {
              assertThat(it.verdict()).isEqualTo(ReplayVerdict.UNDECIDED);
              assertThat(it.warnings())
                  .extracting(ReplayWarning::code)
                  .contains("wait-not-repeated");
            });
  }

  @Test
  void aWithdrawalByTheModelIsAnEffect() {
    Recording byModel = waited(0, 2, "withdrawnByModel");
    ReplayComparison added = RecordingComparator.compare(waited(0, 2, "decided"), byModel);
    ReplayComparison missing = RecordingComparator.compare(byModel, waited(0, 2, "withdrawn"));
    ReplayComparison early = RecordingComparator.compare(waited(0, 3, "withdrawnByModel"), byModel);

    assertThat(added.effects().added()).hasSize(1);
    assertThat(missing.effects().missing()).hasSize(1);
    assertThat(List.of(added, missing, early))
        .allMatch(it -> !it.same() && it.verdict() == ReplayVerdict.DIFFERENT);
  }

  @Test
  void withdrawingTheOtherOfTwoCallsIsDifferent() {
    assertThat(RecordingComparator.compare(withdrew(0), withdrew(0)).verdict())
        .isEqualTo(ReplayVerdict.SAME);
    assertThat(RecordingComparator.compare(withdrew(0), withdrew(1)).verdict())
        .isEqualTo(ReplayVerdict.DIFFERENT);
  }

  private static Recording withdrew(int step) {
    Object first = waited(step, 2, "withdrawnByModel").input().at("/waits/0");
    Object second = waited(1 - step, 2, "decided").input().at("/waits/0");
    return job(call("pay", "{'amount': 40}", "{}"), call("pay", "{'amount': 7}", "{}"))
        .withInput(json("{'waits': [%s, %s]}".formatted(first, second)));
  }

  @Test
  void anImportedWaitMustBeValid() {
    assertThatThrownBy(() -> Recording.parse(Json.tree(waited(1, 2, "decided"))))
        .hasMessageContaining("/input/waits refers to no tool step");
    assertThatThrownBy(() -> Recording.parse(Json.tree(waited(0, 2, "later"))))
        .hasMessageContaining("/input/waits has a wrong value");
  }
}
