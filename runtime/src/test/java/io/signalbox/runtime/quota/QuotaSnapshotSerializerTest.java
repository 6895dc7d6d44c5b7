package io.signalbox.runtime.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.runtime.quota.QuotaEntity.Kept;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QuotaSnapshotSerializerTest {
  private static final Instant NOON = Instant.parse("2026-12-01T12:00:30Z");
  private final QuotaSnapshotSerializer snapshots = new QuotaSnapshotSerializer();

  private Kept again(byte[] stored) throws Exception {
    return (Kept) snapshots.fromBinary(stored, "quota-state/1");
  }

  @Test
  void settledCallsSurviveRecoveryAndExpireByTheMinute() throws Exception {
    CompletedCallKeys made = CompletedCallKeys.NONE.plus("a", NOON).plus("b", NOON.plusSeconds(60));
    Kept kept =
        new Kept(
            new QuotaState(
                QuotaState.EMPTY.counters(),
                QuotaState.EMPTY.calls(),
                Optional.of(made),
                LeaseLedger.EMPTY),
            "head");
    QuotaState state = again(snapshots.toBinary(kept)).state();
    assertThat(state).isEqualTo(kept.state());
    assertThat(state.wasGranted("a")).isTrue();
    CompletedCallKeys left = state.made().orElseThrow().since(NOON.plus(Duration.ofSeconds(45)));
    assertThat(left.contains("a")).isFalse();
    assertThat(left.contains("b")).isTrue();
  }

  @Test
  void anOlderSnapshotStillIdentifiesSettledCalls() throws Exception {
    String old =
        """
        {"state": {"counters": {}, "calls": {"a": {"most": {"calls": 0, "tokens": 0, "money": 0, "millis": 0},
          "counters": [], "stage": "MADE", "at": "2026-12-01T12:00:30Z"}}}, "head": "x"}\
        """;
    assertThat(again(old.getBytes(StandardCharsets.UTF_8)).state().wasGranted("a")).isTrue();
  }
}
