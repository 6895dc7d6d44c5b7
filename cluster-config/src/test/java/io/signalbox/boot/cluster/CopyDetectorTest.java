package io.signalbox.boot.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.cluster.CopyDetector.EarlierMember;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyDetectorTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final CopyDetector HERE = new CopyDetector("here", "busy"::equals);

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a crash,                          true,  false, here,  false,",
    "a crash of release 0.6,           true,  false,     ,  false,",
    "a move after a clean stop,        false, true,  there, true,",
    "a folder moved after a stop,      false, false, there, false,",
    "a folder whose original runs,     false, false, busy,  false, original in busy",
    "a restore behind the same pooler, true,  true,  here,  false, restored",
    "a dump of release 0.6,            true,  true,      ,  false, restored",
    "a snapshot at another address,    true,  false, there, false, there instead of here",
    "a snapshot with another secret,   true,  false, here,  true,  another cluster secret"
  })
  void onlyACopyHasAReason(
      String situation,
      boolean ran,
      boolean isOther,
      String address,
      boolean hasOtherSecret,
      String reason) {
    var member = new EarlierMember(ran, isOther, Optional.ofNullable(address), hasOtherSecret);
    Optional<String> found = HERE.findReason(List.of(member));
    assertThat(found.isPresent()).as(situation).isEqualTo(reason != null);
    found.ifPresent(it -> assertThat(it).contains(reason));
  }

  @Test
  void aNodeMayUseTheAddressOfAnyEarlierMember() {
    var stopped = new EarlierMember(false, false, Optional.of("here"), false);
    var crashed = new EarlierMember(true, false, Optional.of("a pooler"), false);
    assertThat(HERE.findReason(List.of(stopped, crashed))).isEmpty();
  }

  @Test
  void aHeartbeatAfterAFailoverMakesTheNewServerTheOriginal() throws Exception {
    try (Connection connection = open();
        NodeRegistry node = new NodeRegistry(CopyDetectorTest::open, "a", "a", "")) {
      Sql.update(connection, "delete from cluster_node");
      var _ = node.heartbeat(true, false);
      var _ = node.heartbeat(true, false);
      Sql.update(connection, "update cluster_node set database_id = 'of the old primary'");
      assertThat(findReason(connection)).isPresent();

      var _ = node.heartbeat(true, false);

      assertThat(findReason(connection)).isEmpty();
    }
  }

  @Test
  void aNodeOfRelease05CountsOnlyIfItsRowWasRestoredAndNoNodeCameAfterIt() throws Exception {
    try (Connection connection = open()) {
      Sql.update(connection, "delete from cluster_node");
      Sql.update(
          connection,
          "insert into cluster_node (address, admitted, joined, seen_at) values ('old', true, true, now() - interval '1 h')");
      assertThat(findReason(connection)).as("an upgrade in place").isEmpty();

      // A restore creates the keys after it has loaded the rows.
      Sql.update(
          connection,
          "alter table cluster_node drop constraint cluster_node_pkey, add primary key (id)");
      assertThat(findReason(connection)).isPresent();

      Sql.update(
          connection, "insert into cluster_node (address, admitted) values ('stopped', true)");
      assertThat(findReason(connection)).isEmpty();
    }
  }

  private static Optional<String> findReason(Connection connection) throws SQLException {
    return HERE.findReason(CopyDetector.read(connection, "self", (_, _) -> true));
  }

  private static Connection open() throws SQLException {
    return DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password());
  }
}
