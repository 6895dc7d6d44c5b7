package io.signalbox.journey;

import org.junit.jupiter.api.Tag;

/** Repeats the {@link GuardTableJourney} on a gateway without the safe defaults. */
@Tag("long")
final class GuardTableOpenDefaultsJourney extends GuardTableJourney {
  @Override
  boolean hasSafeDefaults() {
    return false;
  }
}
