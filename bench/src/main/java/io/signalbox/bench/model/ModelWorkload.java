package io.signalbox.bench.model;

import java.util.Locale;

/** The workloads, in the order in which they are reported. */
enum ModelWorkload {
  SMALL("1 kB at 350 calls/s"),
  LARGE("100 kB at 50 calls/s"),
  AGENTS("Streaming agents of 100 kB, first token"),
  OPEN("Open streams of slow tokens, first token"),
  TURNS("Database growth of one conversation");

  private final String title;

  ModelWorkload(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  /** Returns its name on the command line and in the report. */
  String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether the other gateways also run it. The rest concern Signalbox's heap and database. */
  boolean isCompared() {
    return this != OPEN && this != TURNS;
  }
}
