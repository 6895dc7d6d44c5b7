package io.signalbox.boot.views;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.JsonBlob;
import io.signalbox.protocol.blob.MissingBlobException;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.blob.BlobGarbageCollector;
import io.signalbox.runtime.storage.blob.BlobSettings;
import io.signalbox.runtime.storage.blob.JdbcBlobStore;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class UnreferencedDataTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();
  private static final BlobSettings SETTINGS =
      new BlobSettings(32 * 1024, 0, Duration.ofHours(1), Duration.ofMinutes(1), 2);

  private final Database database = DATABASE.database();
  private final JdbcBlobStore store =
      new JdbcBlobStore(database, SETTINGS, ContentKeyStore.disabled());
  private final ViewsHarness views = new ViewsHarness(database);

  @BeforeEach
  void empty() throws SQLException {
    sql("truncate event_journal, entity_head, run_view, blob, blob_reference, wake cascade");
    sql("update view_offset set xid = '0', ordering = 0, entities = 0, fault = null");
  }

  @AfterEach
  void stop() {
    views.close();
  }

  private void sql(String sql) throws SQLException {
    database.callBlocking(
        connection -> {
          try (var statement = connection.createStatement()) {
            return statement.execute(sql);
          }
        });
  }

  private BlobReference keep(String tenant, String text) {
    JsonBlob blob = JsonBlob.of(TextNode.valueOf(text));
    store.store(tenant, List.of(blob)).toCompletableFuture().join();
    return blob.claim();
  }

  private void old() throws SQLException {
    sql("update blob set stored_at = now() - interval '2 hours'");
  }

  private int collect() throws SQLException {
    return database.callBlocking(connection -> BlobGarbageCollector.collect(connection, SETTINGS));
  }

  private boolean there(String tenant, BlobReference claim) {
    try {
      Map<BlobReference, JsonNode> found =
          store.fetch(tenant, Set.of(claim)).toCompletableFuture().join();
      return found.containsKey(claim);
    } catch (CompletionException e) {
      assertThat(e).hasCauseInstanceOf(MissingBlobException.class);
      return false;
    }
  }

  /** A run's row that refers to a value. */
  private void refer(String run, BlobReference claim) throws SQLException {
    RunEventBatch turn =
        new RunEventBatch(
            1,
            TestJournalWriter.BEGIN,
            "",
            List.of(
                TestJournalWriter.started("order", Map.of(), false),
                new RunEvent.RunCompleted(Json.object().set("x", claim.node()))),
            RunStatus.COMPLETED,
            Optional.empty(),
            Optional.of(List.of(claim.digest())),
            Optional.empty());
    database.callBlocking(
        connection -> {
          TestJournalWriter.write(connection, run, 1, turn);
          return true;
        });
  }

  @Test
  void oldUnreferencedDataIsDeletedInBatches() throws Exception {
    BlobReference young = keep("t", "young");
    assertThat(collect()).isZero();
    assertThat(there("t", young)).isTrue();
    keep("t", "second");
    keep("t", "third");
    old();
    assertThat(collect()).isEqualTo(2);
    assertThat(collect()).isEqualTo(1);
    assertThat(there("t", young)).isFalse();
  }

  @Test
  void referencedDataIsKeptOnlyForItsTenant() throws Exception {
    BlobReference kept = keep("t", "kept");
    BlobReference other = keep("other", "kept");
    refer("t|r", kept);
    views.reader();
    views.caughtUp();
    old();
    assertThat(collect()).isEqualTo(1);
    assertThat(there("t", kept)).isTrue();
    assertThat(there("other", other)).isFalse();
  }

  @Test
  void nothingIsDeletedUntilTheReferencesAreRead() throws Exception {
    BlobReference kept = keep("t", "kept");
    refer("t|r", kept); // written, as the row says, in 1970, and no reader has seen it
    old();
    assertThat(collect()).isZero();
    views.reader();
    views.caughtUp();
    assertThat(collect()).isZero();
    assertThat(there("t", kept)).isTrue();
    sql("update view_offset set fault = 'an entity is left out'");
    BlobReference loose = keep("t", "loose");
    old();
    assertThat(collect()).isZero();
    assertThat(there("t", loose)).isTrue();
  }

  @Test
  void storingAValueAgainResetsItsAge() throws Exception {
    BlobReference claim = keep("t", "again");
    old();
    keep("t", "again");
    assertThat(collect()).isZero();
    assertThat(there("t", claim)).isTrue();
  }

  @Test
  void aTenantCannotHaveTheValueOfAnother() {
    BlobReference claim = keep("t", "secret");
    assertThatThrownBy(() -> store.fetch("other", Set.of(claim)).toCompletableFuture().join())
        .hasCauseInstanceOf(MissingBlobException.class);
  }
}
