package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.boot.TestDatabase;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class SchemaMigrationsTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static void start(String url, String password) throws IOException {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(url);
    config.setUsername(DATABASE.user());
    config.setPassword(password);
    config.setInitializationFailTimeout(-1);
    config.setConnectionTimeout(1000);
    try (HikariDataSource pool = new HikariDataSource(config)) {
      SchemaMigrations.run(pool, new DatabaseAddress(url, DATABASE.user(), password));
    }
  }

  @Test
  void aWrongPasswordEndsTheStartAtOnce() {
    assertThatThrownBy(() -> start(DATABASE.url(), "wrong"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("rejected the connection as " + DATABASE.user());
  }

  @Test
  void soDoesADatabaseThatDoesNotExist() {
    String url = DATABASE.url().replaceFirst("/[^/?]+(\\?|$)", "/nowhere$1");
    assertThatThrownBy(() -> start(url, DATABASE.password()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("nowhere");
  }
}
