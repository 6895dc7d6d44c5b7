package io.signalbox.runtime.erasure;

import io.signalbox.protocol.JournalDeletion;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.runtime.erasure.JournalRemover.Requester;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the named sessions and the conversations that have been idle for too long. Those of an
 * unfinished run, or of a run under a legal hold, stay. Methods block.
 */
public record IdleJournalCleaner(Database database, JournalRemover journals) {

  private static final Logger LOG = LoggerFactory.getLogger(IdleJournalCleaner.class);
  private static final int PAGE_SIZE = 500;
  private static final String ACTOR = "system:retention";

  /** A session that is named after an existing run is kept as long as that run. */
  private static final String SESSIONS =
      """
      select id from (select s.tenant || '|' || s.agent || '|' || s.id as id from session_view s
        where s.last_at < now() - ? * interval '1 millisecond'
          and not exists (select 1 from halted_session h
            where (h.tenant, h.agent, h.id) = (s.tenant, s.agent, s.id))
          and not exists (select 1 from run_view v where v.tenant = s.tenant
            and v.id in (s.id, regexp_replace(s.id, '-[0-9]+$', '')))) idle
      where id > ? order by id limit ?
      """;

  private static final String CONVERSATIONS =
      """
      select id from (select substr(h.persistence_id, 14) as id,
          split_part(h.persistence_id, '|', 2) as tenant, split_part(h.persistence_id, '|', 3) as run
        from entity_head h join event_journal_live j
          on (j.persistence_id, j.sequence_number) = (h.persistence_id, h.seq_nr)
        where h.persistence_id like 'conversation|%'
          and j.write_timestamp < extract(epoch from now()) * 1000 - ?
          and deleted_rows(h.persistence_id) is null) idle
      where id > ? and not exists (select 1 from run_view v
        where v.tenant = idle.tenant and v.ended_at is null and (v.id = idle.run or v.id in (
          select f.run from run_fork f where (f.tenant, f.source) = (idle.tenant, idle.run))))
      order by id limit ?
      """;

  /** Deletes sessions for as long as {@code isCurrent} confirms the retention time. */
  public void deleteSessions(Duration keep, BooleanSupplier isCurrent) {
    Requester requester = new Requester(ACTOR, "idle sessions are kept for " + keep);
    forEachIdle(
        SESSIONS,
        keep,
        isCurrent,
        id -> {
          SessionId session = SessionId.parse(id);
          JournalMetadata.SessionUse use = journals.use(session);
          if (isStillIdle(session, use, keep)) {
            journals.deleteNamedSession(session, use, requester);
          }
        });
  }

  /** Deletes conversations for as long as {@code isCurrent} confirms the retention time. */
  public void deleteConversations(Duration keep, BooleanSupplier isCurrent) {
    Requester requester = new Requester(ACTOR, "idle conversations are kept for " + keep);
    forEachIdle(
        CONVERSATIONS,
        keep,
        isCurrent,
        id -> {
          String[] parts = id.split("\\|", 3);
          var conversation = new ConversationId(new RunId(parts[0], parts[1]), parts[2]);
          journals.removeConversation(conversation, requester, Optional.of(JournalDeletion.FINAL));
        });
  }

  /** The views may lag behind a new message, so the journal decides. */
  private boolean isStillIdle(SessionId session, JournalMetadata.SessionUse use, Duration keep) {
    return database.callOrRefuse(
        connection ->
            Sql.exists(
                connection,
                """
                    select 1 from event_journal_live where persistence_id = ? and sequence_number = ?
                      and write_timestamp < extract(epoch from now()) * 1000 - ?
                      and not exists (select 1 from run_view
                        where tenant = ? and id = any (?) and ended_at is null)
                    """,
                "session|" + session.text(),
                use.lastRow(),
                keep.toMillis(),
                session.tenant(),
                Sql.column(use.runs(), RunId::id)));
  }

  private void forEachIdle(
      String query, Duration keep, BooleanSupplier isCurrent, Consumer<String> delete) {
    for (List<String> page = page(query, keep, "");
        !page.isEmpty();
        page = page(query, keep, page.getLast())) {
      for (String id : page) {
        if (!isCurrent.getAsBoolean()) {
          return;
        }
        try {
          delete.accept(id);
        } catch (RefusalException e) {
          LOG.warn("The deletion of {} failed and will be retried: {}", id, e.getMessage());
        }
      }
    }
  }

  private List<String> page(String query, Duration keep, String after) {
    return database.callOrRefuse(
        it -> Sql.query(it, query, row -> row.getString("id"), keep.toMillis(), after, PAGE_SIZE));
  }
}
