package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.MasterKeyCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class MasterKeyCheckTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final String FIRST = "1".repeat(64);
  private static final String SECOND = "2".repeat(64);

  @Test
  void aNodeStartsOnlyWithEveryKeyThatTheContentNeeds(@TempDir Path folder) throws Exception {
    String first = Files.writeString(folder.resolve("first"), FIRST).toString();
    String second = Files.writeString(folder.resolve("second"), SECOND).toString();
    String both = Files.writeString(folder.resolve("both"), SECOND + "\n" + FIRST).toString();
    ContentKeyStore original = ContentKeyStore.of(config(first));
    String id = original.currentMasterId();
    try (Connection connection =
        DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password())) {
      MasterKeyCheck.run(connection, config(second));
      original.store(connection, "run|a", ContentCipher.generate());

      MasterKeyCheck.run(connection, config(first));
      MasterKeyCheck.run(connection, config(both));
      assertThatThrownBy(() -> MasterKeyCheck.run(connection, config(second)))
          .isInstanceOf(IOException.class)
          .hasMessageContainingAll(id, second, "lost-keys");
      assertThatThrownBy(() -> MasterKeyCheck.run(connection, config("")))
          .hasMessageContainingAll(id, "names no key file");

      MasterKeyCheck.run(connection, config(second, id));
      assertThat(ContentKeyStore.of(config(second, id)).rewrap(connection, 10)).isZero();
      assertThat(ContentKeyStore.of(config(both)).rewrap(connection, 10)).isOne();
      MasterKeyCheck.run(connection, config(second));
    }
  }

  private static Config config(String keyFile, String... lostKeys) {
    return ConfigFactory.parseMap(
        Map.of(
            EntityKeyExchange.KEY_FILE,
            keyFile,
            "signalbox.runtime.erasure.lost-keys",
            List.of(lostKeys)));
  }
}
