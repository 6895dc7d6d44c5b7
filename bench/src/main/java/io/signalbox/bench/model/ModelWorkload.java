package io.signalbox.bench.model;

import java.util.Locale;

/** The workloads, in the order in which they are measured and reported. */
enum ModelWorkload {
  COLD("1 kB at 150 calls/s from the moment a node is ready"),
  IDLE("A node without calls"),
  SMALL("1 kB at 350 calls/s"),
  LARGE("100 kB at 50 calls/s"),
  AGENTS("Streaming agents of 100 kB, added time to the first token"),
  SUSTAINED("1 kB at 1,000 calls/s"),
  OPEN("Open streams of slow tokens, added time to the first token"),
  OVERLOAD("1 kB at twice the rate that the node can serve"),
  JOIN("1 kB at 150 calls/s from the moment a node that joins a cluster is ready"),
  STORAGE("Database growth of unrelated calls"),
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

  /** Whether the other gateways also run it. */
  boolean isCompared() {
    return this == SMALL || this == LARGE || this == AGENTS;
  }

  /** Whether it needs a node that earlier traffic has warmed up. */
  boolean needsWarmNode() {
    return this != COLD && this != IDLE && !measuresGrowth();
  }

  /** Whether it measures the size of the database instead of times. */
  boolean measuresGrowth() {
    return this == STORAGE || this == TURNS;
  }
}
