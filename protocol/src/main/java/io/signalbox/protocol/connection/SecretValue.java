package io.signalbox.protocol.connection;

/** The value of a secret, which is either one string or a JSON object. It is never printed. */
public record SecretValue(String text) {
  @Override
  public String toString() {
    return "***";
  }
}
