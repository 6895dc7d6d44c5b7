package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.http.HealthCheck;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PrimaryConnectionsTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  @Test
  void eachHostIsTriedAloneWithinTheConnectionTimeout() {
    String url = "jdbc:postgresql://a:1,[::1]:2/db?connectTimeout=3&socketTimeout=60";

    assertThat(PrimaryConnections.splitHosts(new DatabaseAddress(url, "u", "p")))
        .extracting(DatabaseAddress::url)
        .containsExactly(
            "jdbc:postgresql://a:1/db?connectTimeout=3&socketTimeout=3",
            "jdbc:postgresql://[::1]:2/db?connectTimeout=3&socketTimeout=3");
  }

  @Test
  void theProbeFailsWhileWritesDoAlthoughTheServerAnswers() throws Exception {
    PrimaryConnections connections =
        new PrimaryConnections(
            new DatabaseAddress(DATABASE.url(), DATABASE.user(), DATABASE.password()));
    try (WriteProbe probe = new WriteProbe(connections);
        Connection other = connections.open()) {
      probe.startWriting("node");
      assertThat(probe.check(true).up()).isTrue();

      Sql.update(
          other,
          "create function full_disk() returns trigger language plpgsql as"
              + " $$ begin raise disk_full; end $$; create trigger full_disk before insert on"
              + " database_probe execute function full_disk()");
      assertThat(probe.check(false))
          .isEqualTo(new HealthCheck("database", false, "has no disk space left"));
      Sql.update(other, "drop trigger full_disk on database_probe");
      assertThat(probe.check(false).up()).isTrue();
    }
    try (WriteProbe probe = new WriteProbe(connections);
        Connection other = connections.open()) {
      String setting =
          "alter database " + other.getCatalog() + " set default_transaction_read_only = ";
      Sql.update(other, setting + "on");
      assertThat(probe.check(false)).isEqualTo(new HealthCheck("database", false, "is read-only"));
      Sql.update(other, setting + "off");
      assertThat(probe.check(false).up()).isTrue();
    }
  }
}
