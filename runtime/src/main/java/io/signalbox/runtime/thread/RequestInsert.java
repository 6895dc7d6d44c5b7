package io.signalbox.runtime.thread;

import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.runtime.encryption.ContentKeyStore;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The statement that stores requests. It rejects a request whose writer had an outdated view: the
 * thread has lost content or already exists, or a new segment is already stored.
 */
final class RequestInsert {
  private static final ColumnArrays.Layout REQUESTS =
      ColumnArrays.Layout.of(
          """
          n integer, thread uuid, generation bigint, is_new boolean, tenant text, caller text,
          team text, end_user text, name text, master text, wrapped bytea, digest uuid, kept boolean, run text,
          arrived_at timestamptz, lengths integer[], heads uuid[], content bytea, added uuid[]
          """);
  private static final ColumnArrays.Layout SEGMENTS =
      ColumnArrays.Layout.of(
          "n integer, id uuid, parent uuid, position integer, digests bytea, content bytea");

  /**
   * The shared lock keeps a removal from starting before this transaction has ended. A thread takes
   * the time of an earlier request that is stored late, unless that would mean waiting for another
   * writer.
   */
  static final String SQL =
      """
      with accepted as materialized (
          select * from (%s) r
          where case when r.is_new then (select true from model_thread t where t.id = r.thread) is null
              else (select true from model_thread t
                where t.id = r.thread and t.generation = r.generation for share skip locked) end
            and (select true from model_segment s where s.id = any (r.added) limit 1) is null),
        threads as (insert into model_thread (id, generation, tenant, caller, team, end_user, name, created_at)
          select thread, generation, tenant, caller, team, end_user, name, arrived_at from accepted where is_new),
        backdated as (update model_thread t
          set created_at = (select min(arrived_at) from accepted where thread = t.id)
          where t.id = any (array(select (select id from model_thread
              where id = r.thread and created_at > r.arrived_at for no key update skip locked)
            from accepted r where not is_new))),
        keys as (insert into content_key (persistence_id, master, wrapped)
          select 'thread|' || thread, master, wrapped from accepted where wrapped is not null
          on conflict (persistence_id) do update
          set master = excluded.master, wrapped = excluded.wrapped, erased_at = null),
        segments as (insert into model_segment (id, parent, position, digests, content)
          select id, parent, position, digests, content from (%s) s
          where s.n = any (array(select n from accepted))),
        requests as (insert into model_request (thread, digest, kept, run, lengths, heads, content)
          select thread, digest, kept, run, lengths, heads, content from accepted)
      select n from accepted
      """
          .formatted(REQUESTS.query(), SEGMENTS.query());

  private final ContentKeyStore keys;
  private final ColumnArrays requests = new ColumnArrays(REQUESTS);
  private final ColumnArrays segments = new ColumnArrays(SEGMENTS);
  private final Set<UUID> created = new HashSet<>();

  RequestInsert(ContentKeyStore keys) {
    this.keys = keys;
  }

  /** Adds a request, unless an earlier one in this statement creates one of the same rows. */
  void add(int number, ThreadWrite.RequestRows rows) {
    ThreadVersion thread = rows.thread();
    List<UUID> added = rows.segments().stream().map(ThreadWrite.NewSegment::id).toList();
    if (added.stream().anyMatch(created::contains) || (rows.isNew() && !created.add(thread.id()))) {
      return;
    }
    created.addAll(added);
    Optional<ContentCipher> newKey = thread.cipher().filter(_ -> rows.isNew());
    requests.add(
        number,
        thread.id(),
        thread.generation(),
        rows.isNew(),
        rows.identity().tenant(),
        rows.identity().owner().principal(),
        CallOwnerColumns.storedTeam(rows.identity().owner()),
        rows.identity().owner().endUser(),
        rows.identity().name(),
        newKey.map(_ -> keys.currentMasterId()),
        newKey.map(keys::wrap),
        rows.request().digest(),
        rows.request().kept(),
        rows.arrival().run().text(),
        rows.arrival().at(),
        rows.request().lengthsLiteral(),
        rows.request().headsLiteral(),
        rows.request().inline(),
        ColumnArrays.literal(added.stream()));
    for (ThreadWrite.NewSegment it : rows.segments()) {
      segments.add(number, it.id(), it.parent(), it.position(), it.digests(), it.content());
    }
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  Stream<Object> parameters() {
    return Stream.concat(requests.parameters(), segments.parameters());
  }
}
