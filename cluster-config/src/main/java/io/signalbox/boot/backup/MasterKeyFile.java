package io.signalbox.boot.backup;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.encryption.MasterKeyCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Finds the master keys that the gateway of a data folder uses. */
final class MasterKeyFile {
  static final String NAME = "content.key";

  private MasterKeyFile() {}

  /** Returns the file that the settings name, or else the one in the data folder. */
  static Path locate(Path data, Config config) {
    String configured = config.getString(EntityKeyExchange.KEY_FILE);
    return configured.isBlank() || configured.equals("none")
        ? data.resolve(NAME)
        : Path.of(configured).toAbsolutePath();
  }

  /** Returns the ids of the file's keys, the current one first. A missing file has none. */
  static Set<String> readIds(Path file) throws IOException {
    return Files.exists(file) ? MasterKeyCheck.readIds(file) : Set.of();
  }
}
