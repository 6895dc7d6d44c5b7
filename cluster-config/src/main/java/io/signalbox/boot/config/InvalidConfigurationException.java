package io.signalbox.boot.config;

import java.util.List;

/**
 * Thrown when the configuration is invalid. The message lists every error with its location and
 * remedy, and never shows the credentials in a URL.
 */
public final class InvalidConfigurationException extends Exception {
  public InvalidConfigurationException(List<String> errors) {
    super(SettingsMasker.NONE.mask(String.join("\n", errors)));
  }

  public InvalidConfigurationException(String error) {
    this(List.of(error));
  }
}
