package io.signalbox.boot.config;

import java.util.List;

/**
 * Thrown when the configuration is invalid. The message lists every error with its location and
 * remedy.
 */
public final class ConfigurationFault extends Exception {
  private static final long serialVersionUID = 1L;

  public ConfigurationFault(List<String> faults) {
    super(String.join("\n", faults));
  }

  public ConfigurationFault(String fault) {
    this(List.of(fault));
  }
}
