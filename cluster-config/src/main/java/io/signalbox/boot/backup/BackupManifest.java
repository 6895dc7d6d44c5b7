package io.signalbox.boot.backup;

import io.signalbox.boot.backup.BackupRefusedException.Reason;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.support.platform.BuildInfo;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The first entry of a backup, which says what a restore needs. Later releases keep these fields.
 *
 * @param release the release that made the backup
 * @param formatLevel the database's format level
 * @param keys the ids of the master keys under which its content is encrypted
 */
record BackupManifest(String release, int formatLevel, Instant createdAt, List<String> keys) {
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  BackupManifest {
    keys = List.copyOf(keys);
  }

  /** Refuses a backup that a later release has made or has written to. */
  void requireReadable() throws BackupRefusedException {
    if (formatLevel > FormatLevel.NEWEST
        || Arrays.compare(numbers(release), numbers(BuildInfo.VERSION)) > 0) {
      throw new BackupRefusedException(
          Reason.NEWER_RELEASE,
          "The backup is from Signalbox %s at format level %d, which is newer than this release (%s, level %d). Restore it with that release or a later one."
              .formatted(release, formatLevel, BuildInfo.VERSION, FormatLevel.NEWEST));
    }
  }

  private static int[] numbers(String version) {
    return NUMBER
        .matcher(version)
        .results()
        .limit(3)
        .mapToInt(it -> Integer.parseInt(it.group()))
        .toArray();
  }
}
