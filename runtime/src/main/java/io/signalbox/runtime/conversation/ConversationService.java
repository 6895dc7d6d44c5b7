package io.signalbox.runtime.conversation;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.conversation.ConversationEventBatch;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.conversation.ConversationStore;
import io.signalbox.protocol.conversation.ConversationStore.Entry;
import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.conversation.Share;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.conversation.ConversationEntity.Appended;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.EntityJournalReader;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/** Appends to conversations through their entities, and reads them from the journal. */
public record ConversationService(ClusterSharding sharding, Database database, ContentKeyStore keys)
    implements ConversationStore {
  /** The size limit of a remark as JSON, which must fit in one message between nodes. */
  private static final int MAX_REMARK_BYTES = 200_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_ATTEMPTS = 6;
  private static final String SELECT_LAST_ROW =
      "select sequence_number, event_payload from event_journal_live where persistence_id = ? order"
          + " by sequence_number desc limit 1";

  private record Extent(Share fetchShare, long end) {}

  @Override
  public AppendResult append(ConversationId id, Remark remark, String evidence) {
    if (Json.tree(remark).toString().getBytes(StandardCharsets.UTF_8).length > MAX_REMARK_BYTES) {
      throw RefusalException.invalid(
              "A remark in a conversation may have " + MAX_REMARK_BYTES + " bytes at most.")
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    var event = new ConversationEventBatch.Said(remark, digest(remark, evidence));
    Appended it = ask(id, event, Optional.empty());
    boolean needsShare = it.placed().isEmpty() && it.refused().isEmpty();
    Appended last = needsShare ? ask(id, event, Optional.of(fetchShare(id))) : it;
    return last.placed().orElseThrow(() -> RefusalException.conflict(last.refused().orElseThrow()));
  }

  /** Returns a digest that ignores case, whitespace and trailing punctuation. */
  static String digest(Remark remark, String evidence) {
    String normalized =
        (remark.text() + " ").toLowerCase(Locale.ROOT).replaceAll("[.,!?]{0,9}\\s+", " ").strip();
    return Sha256.hex(String.join("\n", remark.by(), remark.to().orElse(""), normalized, evidence))
        .substring(0, 24);
  }

  /** Erases a conversation. This is idempotent; the view projection destroys the key. */
  public void erase(ConversationId id, ConversationEventBatch.Erased event) {
    ask(id, event, Optional.empty());
  }

  private Appended ask(
      ConversationId id, ConversationEventBatch.Event event, Optional<Share> share) {
    var entity = sharding.entityRefFor(ConversationEntity.KEY, id.text());
    return withRetries(
        () -> entity.<Appended>ask(to -> new ConversationEntity.Append(event, share, to), TIMEOUT));
  }

  private Share fetchShare(ConversationId id) {
    var run = sharding.entityRefFor(RunCommand.KEY, id.run().text());
    return withRetries(() -> run.<Share>ask(to -> new RunCommand.Shares(id.name(), to), TIMEOUT));
  }

  /** Retries a request, because it is lost if its target node fails. */
  private static <T> T withRetries(Supplier<CompletionStage<T>> request) {
    for (int attempt = 1; ; attempt++) {
      try {
        return Blocking.await(request.get());
      } catch (RefusalException e) {
        if (attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  @Override
  public long lastPosition(ConversationId id) {
    return loadExtent(id).end();
  }

  private Extent loadExtent(ConversationId id) {
    Database.Work<List<Extent>> read =
        connection ->
            Sql.query(
                connection,
                SELECT_LAST_ROW,
                row -> readExtent(connection, id, row),
                id.persistenceId());
    var stored = database.callOrRefuse(read).stream().findFirst();
    return stored.orElseGet(
        () -> {
          Share share = fetchShare(id);
          return new Extent(share, share.position());
        });
  }

  private Extent readExtent(Connection connection, ConversationId id, ResultSet row)
      throws SQLException {
    byte[] payload = row.getBytes("event_payload");
    ConversationEventBatch batch =
        new DecryptingRowReader(keys, connection)
            .readMetadata(id.persistenceId(), payload, ConversationEventBatch.class);
    return batch.facts().getFirst() instanceof ConversationEventBatch.Erased
        ? new Extent(Share.NONE, 0)
        : new Extent(batch.share(), batch.share().position() + row.getLong("sequence_number"));
  }

  @Override
  public List<Entry> readAfter(ConversationId id, long position, int limit) {
    Extent extent = loadExtent(id);
    long shared = extent.fetchShare().position();
    if (position >= extent.end()) {
      return List.of();
    }
    List<Entry> entries = new ArrayList<>();
    if (position < shared) {
      var source =
          new ConversationId(new RunId(id.run().tenant(), extent.fetchShare().run()), id.name());
      entries.addAll(readAfter(source, position, (int) Math.min(limit, shared - position)));
      if (entries.size() == limit
          || (!entries.isEmpty() && entries.getLast().position() < shared)) {
        return entries;
      }
    }
    return database.callOrRefuse(
        connection -> {
          DecryptingRowReader open = new DecryptingRowReader(keys, connection);
          long at = Math.max(position, shared);
          for (byte[] row :
              EntityJournalReader.readFrom(
                  connection, id.persistenceId(), at - shared + 1, limit - entries.size())) {
            ConversationEventBatch batch =
                open.readBatch(id.persistenceId(), row, ConversationEventBatch.class);
            if (batch.facts().getFirst() instanceof ConversationEventBatch.Said event) {
              entries.add(new Entry(++at, batch.at(), event.remark()));
            }
          }
          return entries;
        });
  }
}
