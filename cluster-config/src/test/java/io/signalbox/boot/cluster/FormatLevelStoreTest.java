package io.signalbox.boot.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.cluster.UpgradeReport;
import io.signalbox.runtime.storage.Sql;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Starts on a database of release 0.6, whose nodes are rows as those behind a pooler write. */
@Timeout(120)
class FormatLevelStoreTest {
  private static final String LEVEL = "select level as value from format_level";
  private static final String AUDIT = "select notes as value from audit_outbox";
  private static final String RELEASES = "select previous_version as value from release_change";

  /** The store of an earlier test could still restore its level in a shared database. */
  private final TestDatabase database = new TestDatabase();

  private LightNode node;

  @BeforeEach
  void startAtLevel9() throws Exception {
    database.create();
    update("update format_level set level = 9");
    node = new LightNode(database, LightNode.config(""));
  }

  @AfterEach
  void stop() throws SQLException {
    node.close();
    database.drop();
  }

  @Test
  void nodesThatStartAtOnceAfterACrashRaiseTheLevelOnce() throws Exception {
    register(9, "-16 s");
    Callable<FormatLevelStore> start = this::start;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<FormatLevelStore> it : threads.invokeAll(Collections.nCopies(3, start))) {
        assertThat(it.get().status().level()).isEqualTo(12);
      }
    }
    assertThat(query(LEVEL)).containsExactly("12");
    assertThat(query(AUDIT)).singleElement().asString().contains("upgrade.finalize", "\"9\"");
    assertThat(query(RELEASES)).containsExactly("0.6");
    assertThatThrownBy(() -> register(9, "0 s")).hasMessageContaining("format level 12");
  }

  @Test
  void anOldNodeThatHasStartedDuringTheMigrationPreventsTheRaise() throws Exception {
    register(9, "1 hour");
    assertThatThrownBy(this::start).hasMessageContainingAll("old:1", "Stop all nodes");
    assertThat(query(LEVEL)).containsExactly("9");
    assertThat(query(AUDIT)).isEmpty();
    assertThat(query(RELEASES)).isEmpty();
  }

  @Test
  void aRunningNodeOfTheLastReleaseDoesNotPreventTheRaise() throws Exception {
    register(12, "1 hour");
    start();
    assertThat(query(LEVEL)).containsExactly("12");
  }

  @Test
  void aDatabaseOf07KeepsItsLevelUntilNoNodeOf07IsLeftAndItIsFinalized() throws Exception {
    update("update format_level set level = 12");
    register(12, "1 hour");
    FormatLevelStore store = start();
    assertThat(store.status().finalized()).isFalse();
    assertThatThrownBy(store::finalizeUpgrade).hasMessageContainingAll("level 13", "old:1");
    assertThat(query(LEVEL)).containsExactly("12");

    update("update cluster_node set seen_at = now() - interval '1 hour'");
    assertThat(store.finalizeUpgrade()).isEqualTo(12);
    assertThat(query(LEVEL)).containsExactly("13");
    assertThatThrownBy(() -> register(12, "0 s")).hasMessageContaining("format level 13");
  }

  @Test
  void anOldMemberThatWasCutOffDuringTheRaiseIsNotJoined() throws Exception {
    register(9, "-16 s");
    start();
    update("update cluster_node set seen_at = now() + interval '1 hour'");
    assertThatThrownBy(node::join).hasMessageContainingAll("old:1", "Stop all nodes");
  }

  @Test
  void anUnusedDatabaseHasNoUpgradeToRecord() throws Exception {
    assertThat(start().status().finalized()).isTrue();
    assertThat(query(AUDIT)).isEmpty();
  }

  private FormatLevelStore start() throws Exception {
    return FormatLevelStore.start(
        node.system, database.database(), () -> new UpgradeReport(List.of(), List.of(), List.of()));
  }

  /** Adds a member. A heartbeat in the future keeps it connected for the whole test. */
  private void register(int newestLevel, String seenIn) throws SQLException {
    update(
        "insert into cluster_node (address, incarnation, newest_level, backend, joined, seen_at)"
            + " values ('old:1', 'old:1#1', %d, 0, true, now() + interval '%s')"
                .formatted(newestLevel, seenIn));
  }

  private void update(String sql) throws SQLException {
    var _ = database.database().callBlocking(it -> Sql.update(it, sql));
  }

  private List<String> query(String sql) throws SQLException {
    return database
        .database()
        .callBlocking(it -> Sql.query(it, sql, row -> row.getString("value")));
  }
}
