package io.signalbox.protocol.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.signalbox.protocol.RefusalException;
import org.junit.jupiter.api.Test;

class FormatLevelTest {
  private final FormatLevel level = new FormatLevel();

  @Test
  void aFeatureOfTheNewLevelIsRefusedWithTheRemedy() {
    assertThatExceptionOfType(RefusalException.class)
        .isThrownBy(() -> level.require(FormatLevel.NEWEST, "The field x"))
        .withMessageContainingAll(
            "The field x needs format level", "signalbox server upgrade finalize")
        .satisfies(it -> assertThat(it.refusal().code()).contains("upgrade_not_finalized"));
  }

  @Test
  void aLateReadingOfTheOldLevelDoesNotLowerIt() {
    level.raiseTo(FormatLevel.NEWEST);
    level.raiseTo(FormatLevel.PREVIOUS);
    assertThat(level.atLeast(FormatLevel.NEWEST)).isTrue();
    level.require(FormatLevel.NEWEST, "The field x");
  }
}
