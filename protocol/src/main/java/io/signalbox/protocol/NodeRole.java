package io.signalbox.protocol;

import java.util.Locale;

/** The role of a node in the cluster. Entities run on the nodes that have their role. */
public enum NodeRole {
  /** Hosts runs and executes their calls. */
  RUNTIME,
  /** Hosts agent sessions and calls their models. */
  AGENTS,
  /** Serves the HTTP API. */
  API;

  /** Returns the name used in the cluster and in the settings. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
