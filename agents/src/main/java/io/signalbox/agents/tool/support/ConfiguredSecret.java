package io.signalbox.agents.tool.support;

import java.util.Optional;

/** A credential that is never printed in logs. An empty value means that none is configured. */
public record ConfiguredSecret(String value) {
  public static final ConfiguredSecret NONE = new ConfiguredSecret("");

  public boolean isPresent() {
    return !value.isEmpty();
  }

  public Optional<String> toOptional() {
    return Optional.of(value).filter(text -> !text.isEmpty());
  }

  @Override
  public String toString() {
    return isPresent() ? "***" : "(none)";
  }
}
