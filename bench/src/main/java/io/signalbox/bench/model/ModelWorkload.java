package io.signalbox.bench.model;

import java.util.Locale;

/** The workloads, in the order in which they are measured and reported. */
enum ModelWorkload {
  COLD("1 kB at 150 calls/s from the moment a node is ready"),
  IDLE("A node without calls"),
  LONE("One support agent with the defaults"),
  SUPPORT("Support agents with the defaults"),
  SUPPORT_PROTECTED("Support agents with enforced taint tracking and the PII guardrail"),
  CODING("Coding agents of 100 to 400 kB with the defaults"),
  CODING_PROTECTED("Coding agents of 100 to 400 kB with the starter policy"),
  AGENTS("Streaming agents of 100 kB, added time to the first token"),
  FUNCTION("A protected Python function with one caller, added time"),
  SUSTAINED("1 kB at 1,000 calls/s"),
  OPEN("Open streams of slow tokens, added time to the first token"),
  OVERLOAD("1 kB at twice the rate that a warm node can serve"),
  JOIN(
      "1 kB at 150 calls/s from the moment a node is ready, while the node that it replaces leaves"),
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
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whether the other gateways also run it. */
  boolean isCompared() {
    return playsSessions() || this == AGENTS;
  }

  /** Whether it plays whole sessions of agents that call tools. */
  boolean playsSessions() {
    return this == LONE || this == SUPPORT || this == SUPPORT_PROTECTED || isCoding();
  }

  boolean isCoding() {
    return this == CODING || this == CODING_PROTECTED;
  }

  /** Whether it runs on the node that most workloads share, instead of starting its own. */
  boolean sharesNode() {
    return this != JOIN && this != OVERLOAD && !measuresGrowth();
  }

  /** Whether it needs the shared node after earlier traffic has warmed it up. */
  boolean needsWarmNode() {
    return this != COLD && this != IDLE && sharesNode();
  }

  /** Whether it measures the size of the database instead of times. */
  boolean measuresGrowth() {
    return this == STORAGE || this == TURNS;
  }
}
