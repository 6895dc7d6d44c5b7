package io.signalbox.journey;

import java.util.Locale;

/** The columns of the {@link GuardTable}: the ways in which a call reaches the gate. */
enum CallPath {
  WORKFLOW("Workflow", CallPathClient::runWorkflow),
  AGENT("Hosted agent", CallPathClient::messageAgent),
  CREW("Crew", CallPathClient::runCrew),
  JOB("Job", CallPathClient::runJob),
  LOCAL("Local tool", CallPathClient::runLocalTools),
  FUNCTION("Protected function", CallPathClient::runFunctions),
  MCP("`/mcp`", CallPathClient::callOverMcp),
  REST("REST API", CallPathClient::callOverRest);

  /** Makes all calls of a client's script, and returns when each has its outcome. */
  interface Driver {
    void drive(CallPathClient client) throws Exception;
  }

  private final String title;

  @SuppressWarnings("ImmutableEnumChecker") // A method reference has no state.
  private final Driver driver;

  CallPath(String title, Driver driver) {
    this.title = title;
    this.driver = driver;
  }

  String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  String title() {
    return title;
  }

  Driver driver() {
    return driver;
  }

  /** Whether the caller's own process executes the call, so that the gateway defines no tool. */
  boolean isExecutedByClient() {
    return this == LOCAL || this == FUNCTION;
  }
}
