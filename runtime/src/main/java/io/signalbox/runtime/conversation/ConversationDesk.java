package io.signalbox.runtime.conversation;

import com.google.common.hash.Hashing;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.conversation.ConversationTurn;
import io.signalbox.protocol.conversation.Conversations;
import io.signalbox.protocol.conversation.Conversations.Entry;
import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.conversation.Share;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.runtime.conversation.ConversationEntity.Appended;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.seal.OpenRows;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.EntityRows;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/** Appends to conversations through their entities, and reads them from the journal. */
public record ConversationDesk(ClusterSharding sharding, Database database, ContentKeys keys)
    implements Conversations {
  /** The size limit of a remark as JSON, which must fit in one message between nodes. */
  private static final int MOST_BYTES = 200_000;

  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final int TRIES = 6;
  private static final String LAST =
      "select sequence_number, event_payload from event_journal_live where persistence_id = ? order"
          + " by sequence_number desc limit 1";

  private record Extent(Share share, long end) {}

  @Override
  public Placed append(ConversationId id, Remark remark, String grounds) {
    if (Json.tree(remark).toString().getBytes(StandardCharsets.UTF_8).length > MOST_BYTES) {
      throw Refusing.invalid(
              "A remark in a conversation may have " + MOST_BYTES + " bytes at most.")
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    var said = new ConversationTurn.Said(remark, print(remark, grounds));
    Appended it = ask(id, said, Optional.empty());
    Appended last =
        it.placed().isEmpty() && it.refused().isEmpty()
            ? ask(id, said, Optional.of(share(id)))
            : it;
    return last.placed().orElseThrow(() -> Refusing.conflict(last.refused().orElseThrow()));
  }

  /** Returns a digest that ignores case, whitespace and trailing punctuation. */
  static String print(Remark remark, String grounds) {
    String words =
        (remark.text() + " ").toLowerCase(Locale.ROOT).replaceAll("[.,!?]{0,9}\\s+", " ").strip();
    return Hashing.sha256()
        .hashString(
            String.join("\n", remark.by(), remark.to().orElse(""), words, grounds),
            StandardCharsets.UTF_8)
        .toString()
        .substring(0, 24);
  }

  /** Erases a conversation. This is idempotent; the view projection destroys the key. */
  public void erase(ConversationId id, String by, String reason) {
    ask(id, new ConversationTurn.Erased(by, reason), Optional.empty());
  }

  private Appended ask(ConversationId id, ConversationTurn.Fact fact, Optional<Share> share) {
    return insisting(
        () ->
            sharding
                .entityRefFor(ConversationEntity.KEY, id.text())
                .<Appended>ask(to -> new ConversationEntity.Append(fact, share, to), PATIENCE));
  }

  private Share share(ConversationId id) {
    return insisting(
        () ->
            sharding
                .entityRefFor(RunCommand.KEY, id.run().text())
                .<Share>ask(to -> new RunCommand.Shares(id.name(), to), PATIENCE));
  }

  /** Retries a request, because it is lost if its target node fails. */
  private static <T> T insisting(Supplier<CompletionStage<T>> question) {
    for (int tries = 1; ; tries++) {
      try {
        return Patiently.get(question.get());
      } catch (Refusing e) {
        if (tries == TRIES) {
          throw e;
        }
      }
    }
  }

  @Override
  public long end(ConversationId id) {
    return extent(id).end();
  }

  private Extent extent(ConversationId id) {
    return database
        .orBusy(
            c ->
                Sql.all(
                    c,
                    LAST,
                    row -> {
                      ConversationTurn turn =
                          JournalRow.read(row.getBytes(2), ConversationTurn.class).turn();
                      return turn.facts().getFirst() instanceof ConversationTurn.Erased
                          ? new Extent(Share.NOTHING, 0)
                          : new Extent(turn.share(), turn.share().position() + row.getLong(1));
                    },
                    id.persistenceId()))
        .stream()
        .findFirst()
        .orElseGet(
            () -> {
              Share share = share(id);
              return new Extent(share, share.position());
            });
  }

  @Override
  public List<Entry> after(ConversationId id, long position, int most) {
    Extent extent = extent(id);
    long shared = extent.share().position();
    if (position >= extent.end()) {
      return List.of();
    }
    List<Entry> entries = new ArrayList<>();
    if (position < shared) {
      entries.addAll(
          after(
              new ConversationId(new RunId(id.run().tenant(), extent.share().run()), id.name()),
              position,
              (int) Math.min(most, shared - position)));
      if (entries.size() == most || (!entries.isEmpty() && entries.getLast().position() < shared)) {
        return entries;
      }
    }
    return database.orBusy(
        c -> {
          OpenRows open = new OpenRows(keys, c);
          long at = Math.max(position, shared);
          for (byte[] row :
              EntityRows.from(c, id.persistenceId(), at - shared + 1, most - entries.size())) {
            ConversationTurn turn = open.turn(id.persistenceId(), row, ConversationTurn.class);
            if (turn.facts().getFirst() instanceof ConversationTurn.Said said) {
              entries.add(new Entry(++at, turn.at(), said.remark()));
            }
          }
          return entries;
        });
  }
}
