package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.cluster.NodeRegistry;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class SchemaMigrationsTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static void start(String url, String password) throws IOException {
    SchemaMigrations.run(new DatabaseAddress(url, DATABASE.user(), password));
  }

  @Test
  void aWrongPasswordEndsTheStartAtOnce() {
    assertThatThrownBy(() -> start(DATABASE.url(), "wrong"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("rejected the connection as " + DATABASE.user());
  }

  @Test
  void gatewaysInTwoSchemasOfOneDatabaseWorkSideBySide() throws Exception {
    try (NodeRegistry _ = registerIn("staging");
        NodeRegistry _ = registerIn("production");
        Connection connection =
            DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password());
        ResultSet counts =
            connection
                .createStatement()
                .executeQuery(
                    "select (select count(*) from staging.cluster_node), (select count(*) from production.cluster_node)")) {
      assertThat(counts.next()).isTrue();
      assertThat(List.of(counts.getInt(1), counts.getInt(2))).containsExactly(1, 1);
    }
  }

  private static NodeRegistry registerIn(String schema) throws Exception {
    String url = new DatabaseAddress(DATABASE.url(), "", "").with("currentSchema", schema).url();
    start(url, DATABASE.password());
    NodeRegistry registry =
        new NodeRegistry(
            () -> DriverManager.getConnection(url, DATABASE.user(), DATABASE.password()),
            schema,
            schema,
            "");
    registry.register();
    return registry;
  }

  @Test
  void aMissingDatabaseEndsTheStartAtOnce() {
    String url = DATABASE.url().replaceFirst("/[^/?]+(\\?|$)", "/nowhere$1");
    assertThatThrownBy(() -> start(url, DATABASE.password()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("nowhere");
  }
}
