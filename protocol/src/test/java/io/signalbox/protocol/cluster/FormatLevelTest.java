package io.signalbox.protocol.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.signalbox.protocol.RefusalException;
import org.junit.jupiter.api.Test;

class FormatLevelTest {
  private static final int NEXT = FormatLevel.OLDEST + 1;

  private final FormatLevel level = new FormatLevel();

  @Test
  void aFeatureOfTheNewLevelIsRefusedWithTheRemedy() {
    assertThatExceptionOfType(RefusalException.class)
        .isThrownBy(() -> level.require(NEXT, "The field x"))
        .withMessageContainingAll(
            "The field x needs format level", "signalbox server upgrade finalize")
        .satisfies(it -> assertThat(it.refusal().code()).contains("upgrade_not_finalized"));
  }

  @Test
  void aLateReadingOfTheOldLevelDoesNotLowerIt() {
    level.raiseTo(NEXT);
    level.raiseTo(FormatLevel.OLDEST);
    assertThat(level.atLeast(NEXT)).isTrue();
    level.require(NEXT, "The field x");
  }
}
