package io.signalbox.boot.backup;

import java.io.IOException;
import java.util.Locale;

/** Says why a backup or a restore is refused, with a stable code for scripts. */
final class BackupRefusedException extends IOException {
  private static final long serialVersionUID = 1;

  /** The causes of a refusal. */
  enum Reason {
    EXTERNAL_DATABASE,
    NO_DATABASE,
    OLDER_RELEASE,
    NEWER_RELEASE,
    FILE_EXISTS,
    NOT_A_BACKUP,
    TRUNCATED,
    DAMAGED,
    KEY_MISSING,
    KEY_WRONG,
    SERVER_RUNNING,
    FOLDER_HAS_DATA,
    NO_SPACE
  }

  private final Reason reason;

  BackupRefusedException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  String code() {
    return reason.name().toLowerCase(Locale.ROOT);
  }
}
