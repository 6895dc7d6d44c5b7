package io.signalbox.agents.hands.policy;

import java.util.Locale;

/** The severity of a finding, in ascending order. */
enum Severity {
  LOW,
  MEDIUM,
  HIGH;

  String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
