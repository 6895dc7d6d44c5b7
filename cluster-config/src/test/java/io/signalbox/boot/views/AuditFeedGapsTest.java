package io.signalbox.boot.views;

import static io.signalbox.boot.views.TestJournalWriter.BEGIN;
import static io.signalbox.boot.views.TestJournalWriter.turn;
import static io.signalbox.protocol.support.concurrent.Blocking.await;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.JournalDeletion;
import io.signalbox.protocol.Stored;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.audit.AuditArchive.Search;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.audit.JdbcAuditArchive;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.erasure.retention.PostgresCallRetention;
import io.signalbox.runtime.erasure.retention.RetentionSettings;
import io.signalbox.runtime.modelcall.store.ThreadCleaner;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a collector gets a gap for each deletion of items that it has not received. */
class AuditFeedGapsTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();
  private static final String CALL_WITHOUT_RUN =
      """
      insert into model_call (started_at, input_tokens, cached_tokens, cache_write_tokens,
        long_write_tokens, output_tokens, reasoning_tokens, latency_ms, status, passthrough, id,
        tenant, caller, namespace, api, requested_model, model, tags)
      values (now() - interval '2 days', 1, 0, 0, 0, 0, 0, 1, 200, false, ?, 't', 'user:ada',
        'default', 'openai-chat', 'openai/m', 'openai/m', '{}')
      """;

  private final Database database = DATABASE.database();
  private final JdbcAuditArchive archive =
      new JdbcAuditArchive(
          database,
          ViewsHarness.audit(),
          ContentKeyStore.disabled(),
          _ -> new CompletableFuture<>(),
          _ -> new CompletableFuture<>(),
          new PostgresCallRetention(
              database,
              new RetentionSettings(
                  Duration.ofHours(1),
                  1,
                  List.of(),
                  empty(),
                  empty(),
                  empty(),
                  Optional.of(Duration.ofDays(400)),
                  0)));
  private Optional<String> cursor = empty();

  @Test
  void aDeletionIsAGapOnlyIfTheCollectorHadNotPassedTheEntity() {
    write("run|t|read", 1, "turn", TestJournalWriter.begin());
    write("session|t|ada|read", 1, "session-turn", session(asked()));
    advanceViews();
    var _ = readGaps();

    write("run|t|missed", 1, "turn", TestJournalWriter.begin());
    write("session|t|ada|missed", 1, "session-turn", session(asked()));
    for (String id : List.of("read", "missed")) {
      var deleted = new RunEvent.RunDeleted("user:ada", empty(), RunStatus.CANCELLED);
      write("run|t|" + id, 2, "turn", turn(2, RunStatus.CANCELLED, deleted));
      var erased = new SessionEvent.SessionErased("ada", "", Optional.of(JournalDeletion.FINAL));
      write("session|t|ada|" + id, 2, "session-turn", session(erased));
    }
    assertThat(readGaps()).as("The views are behind.").isEmpty();
    advanceViews();

    assertThat(readGaps())
        .map(it -> it.substring(0, it.indexOf('#')))
        .containsExactly("run|t|missed", "session|t|ada|missed");
    assertThat(readGaps()).isEmpty();
  }

  @Test
  void anExpiredCallWithoutARunIsAGapOnlyIfItWasNotDelivered() {
    var cleaner = new ThreadCleaner(ContentKeyStore.disabled(), Optional.of(Duration.ofDays(1)));
    database.callOrRefuse(it -> Sql.update(it, CALL_WITHOUT_RUN, "read"));
    var _ = readGaps();
    database.callOrRefuse(cleaner::cleanBatch);
    assertThat(readGaps()).isEmpty();

    database.callOrRefuse(it -> Sql.update(it, CALL_WITHOUT_RUN, "missed"));
    database.callOrRefuse(cleaner::cleanBatch);
    assertThat(readGaps()).singleElement().asString().startsWith("call|t|");
    assertThat(readGaps()).isEmpty();
  }

  private List<String> readGaps() {
    var search =
        new Search(
            "t", false, empty(), empty(), empty(), empty(), empty(), empty(), empty(), cursor, 100);
    JsonNode page = await(archive.feed(search, false));
    cursor = Optional.of(page.path("cursor").asText());
    return page.path("items")
        .valueStream()
        .filter(it -> it.path("kind").asText().equals("gap"))
        .map(it -> it.path("id").asText())
        .toList();
  }

  private void advanceViews() {
    try (ViewsHarness views = new ViewsHarness(database)) {
      views.reader();
      views.caughtUp();
    }
  }

  private static SessionEvent asked() {
    return new SessionEvent.ModelAsked("k", 1, empty(), false);
  }

  private static SessionEventBatch session(SessionEvent event) {
    return new SessionEventBatch(BEGIN, "", List.of(event), true);
  }

  private void write(String entity, long seq, String manifest, Stored batch) {
    database.callOrRefuse(
        connection -> {
          TestJournalWriter.write(connection, entity, seq, manifest, batch);
          return true;
        });
  }
}
