package io.signalbox.cli.litellm;

/** Ends the import of one deployment, key or setting. Its message never quotes a value. */
final class UnusableSettingException extends RuntimeException {
  UnusableSettingException(String reason) {
    super(reason, null, false, false);
  }
}
