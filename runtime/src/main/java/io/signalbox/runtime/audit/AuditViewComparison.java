package io.signalbox.runtime.audit;

import com.google.common.collect.Comparators;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.audit.ChainVerifier.Violation;
import io.signalbox.runtime.audit.entry.AuditEntry;
import io.signalbox.runtime.audit.entry.AuditEntryExtractor;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.log.CallExpiryJournal;
import io.signalbox.runtime.modelcall.log.LoggedCallIndex;
import io.signalbox.runtime.modelcall.log.LoggedCallReader;
import io.signalbox.runtime.modelcall.store.LoggedCallRows;
import io.signalbox.runtime.storage.Sql;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the audit search view with the entries derived from the journal, by their number and the
 * sum of their hashes. It sums over a fixed number of groups of entities, so its memory does not
 * grow with the journal. If a group differs, a second pass finds the entities in it.
 */
final class AuditViewComparison {
  private static final int GROUPS = 1 << 16;

  /** A row beyond its head can be in the view during a batch, or after a failed one. */
  private static final String IN_VIEW =
      "select from audit_entry where (persistence_id, seq_nr) = (?, ?) limit 1";

  /** Finds the last row that the view has from the journal of each call that has become a run. */
  private static final String ADOPTED =
      """
      select id, greatest((select max(seq_nr) from chain_head where persistence_id = id),
        (select max(seq_nr) from audit_entry where persistence_id = id and seq_nr <= last_row)) as seq_nr
      from unnest(cast(? as text[])) id cross join lateral (select sequence_number as last_row
        from event_journal_live where persistence_id = id order by sequence_number desc limit 1) j
      """;

  private final Connection connection;
  private final ContentKeyStore keys;
  private final String tenant;
  private final Set<String> suspects;
  private final Map<String, Long> searchedFrom;
  private final LoggedCallEntries loggedEntries;
  private final Map<String, Sum> sums = new HashMap<>();

  // These fields describe the entity whose rows are being read.
  private String entity = "";
  private String startedBy = "";
  private Sum ofEntity = Sum.ZERO;

  private record Sum(long count, long high, long low) {
    static final Sum ZERO = new Sum(0, 0, 0);

    static Sum of(AuditEntry entry) {
      String hash = Sha256.hex(entry.toJson().put("tenant", entry.tenant()).toString());
      return new Sum(
          1, Long.parseUnsignedLong(hash, 0, 16, 16), Long.parseUnsignedLong(hash, 16, 32, 16));
    }

    Sum plus(Sum other) {
      return new Sum(count + other.count, high + other.high, low + other.low);
    }

    Sum negate() {
      return new Sum(-count, -high, -low);
    }
  }

  /**
   * Creates a comparison of one tenant's entries.
   *
   * @param suspects the groups whose entities are compared one by one; empty to compare all groups
   */
  AuditViewComparison(
      Connection connection, ContentKeyStore keys, String tenant, Set<String> suspects)
      throws SQLException {
    this.connection = connection;
    this.keys = keys;
    this.tenant = tenant;
    this.suspects = suspects;
    this.loggedEntries = new LoggedCallEntries(connection, tenant);
    this.searchedFrom = new AuditJournalReader(connection).searchedFrom();
  }

  /** Adds the next row. Rows must arrive in order, one entity after another. */
  void addRow(ChainVerifier.Row row, Optional<ChainHead> head, ChainLink link) throws SQLException {
    if (!row.id().equals(entity)) {
      add(entity, ofEntity);
      entity = row.id();
      startedBy = "";
      ofEntity = Sum.ZERO;
    }
    if (LoggedCallReader.isChain(row.id())) {
      addLogged(loggedEntries.of(row));
    }
    boolean covered = head.filter(it -> row.seq() <= it.seq()).isPresent();
    if (covered && link.deletesEarlierRows()) {
      ofEntity = Sum.ZERO; // The view dropped the earlier entries when the run was deleted.
    }
    List<AuditEntry> entries = entries(row, link);
    if (covered
        ? row.seq() >= searchedFrom.getOrDefault(row.id(), 1L)
        : Sql.exists(connection, IN_VIEW, row.id(), row.seq())) {
      ofEntity = entries.stream().map(Sum::of).reduce(ofEntity, Sum::plus);
    }
  }

  /** Adds the entries of logged calls, unless a journal of the same id has taken their place. */
  private void addLogged(List<AuditEntry> entries) throws SQLException {
    Map<String, Long> adopted = new HashMap<>();
    var sources = entries.stream().map(AuditEntry::source).distinct().toList();
    Sql.forEach(
        connection, ADOPTED, it -> adopted.put(it.getString("id"), it.getLong("seq_nr")), sources);
    entries.stream()
        .filter(it -> it.seq() > adopted.getOrDefault(it.source(), 0L))
        .forEach(it -> add(it.source(), Sum.of(it)));
  }

  private List<AuditEntry> entries(ChainVerifier.Row row, ChainLink link) {
    try {
      if (row.id().startsWith("session|")
          && !AuditEntryExtractor.isAudited(
              JournalRow.read(row.payload(), SessionEventBatch.class).batch())) {
        return List.of();
      }
      if (!row.id().startsWith("run|")) {
        return AuditEntryExtractor.ofOther(row.id(), row.seq(), link.batch());
      }
      RunEventBatch batch = JournalRow.read(row.payload(), RunEventBatch.class).batch();
      if (batch.facts().getFirst() instanceof RunEvent.RunStarted start) {
        startedBy = start.startedBy();
      }
      return AuditEntryExtractor.ofRun(row.id(), row.seq(), batch, startedBy);
    } catch (UncheckedIOException unreadable) {
      return List.of(); // The chain verification reports the damaged row.
    }
  }

  private void add(String id, Sum sum) {
    String group = Integer.toString(Math.floorMod(id.hashCode(), GROUPS));
    if (suspects.isEmpty() || suspects.contains(group)) {
      sums.merge(suspects.isEmpty() ? group : id, sum, Sum::plus);
    }
  }

  /** Returns entities whose entries in the view differ from those in the added rows. */
  List<Violation> differences(AuditCheckpoint upTo) throws SQLException {
    Set<String> groups =
        findUnequal().limit(ChainVerifier.MAX_VIOLATIONS).collect(Collectors.toSet());
    if (groups.isEmpty()) {
      return List.of();
    }
    var second = new AuditViewComparison(connection, keys, tenant, groups);
    new AuditJournalReader(connection)
        .forEachRow(
            Optional.of(tenant),
            upTo,
            (row, head) -> second.addRow(row, head, ChainLink.of(row.payload())),
            _ -> {});
    String problem = "the search view does not show what the journal holds";
    return second.findUnequal().map(id -> new Violation(id, 0, problem)).toList();
  }

  /** Subtracts the view's entries, and returns the groups or entities that have a remainder. */
  private Stream<String> findUnequal() throws SQLException {
    add(entity, ofEntity);
    // A call enters its chain when it ends. Until then, its stored start stands for it.
    for (LoggedCall call : LoggedCallReader.findInFlight(connection, keys, tenant)) {
      addLogged(LoggedCallIndex.auditEntries(call));
    }
    String sql = "select * from " + AuditSource.ALL + " e where tenant = ?";
    try (ResultSet row = Sql.open(connection, 500, sql, tenant)) {
      while (row.next()) {
        AuditEntry entry = AuditSearch.readEntry(row);
        add(entry.source(), Sum.of(entry).negate());
      }
    }
    return sums.keySet().stream().filter(it -> !Sum.ZERO.equals(sums.get(it)));
  }

  /** Derives the entries that the audit search must show for the rows of a tenant's call log. */
  private static final class LoggedCallEntries {

    private final Connection connection;
    private final String expiryJournal;

    /** By status, the end of the latest call that retention has deleted. */
    private final Map<String, Instant> expiredUpTo = new HashMap<>();

    LoggedCallEntries(Connection connection, String tenant) throws SQLException {
      this.connection = connection;
      this.expiryJournal = CallExpiryJournal.persistenceId(tenant);
      String sql = "select event_payload from event_journal where persistence_id = ?";
      try (ResultSet row = Sql.open(connection, 500, sql, expiryJournal)) {
        while (row.next()) {
          byte[] payload = row.getBytes("event_payload");
          UnreadableRows.read("event_journal", expiryJournal, () -> CallExpiryJournal.read(payload))
              .ifPresent(it -> expiredUpTo.merge(it.status(), it.endedAt(), Comparators::max));
        }
      }
    }

    /** A damaged row has no entries. The chain verification reports it. */
    List<AuditEntry> of(ChainVerifier.Row row) throws SQLException {
      if (row.id().equals(expiryJournal)) {
        return List.of();
      }
      List<LoggedCall> calls =
          UnreadableRows.read(
                  "event_journal", row.id(), () -> LoggedCallReader.readMetadata(row.payload()))
              .orElse(List.of());
      List<LoggedCall> removable = new ArrayList<>();
      for (LoggedCall call : calls) {
        if (hasExpired(call) || (call.wasLost() && mayBeReplaced(call.start()))) {
          removable.add(call);
        }
      }
      Set<String> kept =
          LoggedCallReader.findSecrets(connection, row.id(), row.seq(), removable).keySet();
      return calls.stream()
          .filter(it -> !removable.contains(it) || kept.contains(it.start().run().id()))
          .flatMap(it -> LoggedCallIndex.auditEntries(it).stream())
          .toList();
    }

    private boolean hasExpired(LoggedCall call) {
      LoggedCallRows.Listing listed = LoggedCallIndex.listing(call);
      return !listed
          .endedAt()
          .isAfter(expiredUpTo.getOrDefault(listed.status().text(), Instant.MIN));
    }

    /** A late entry replaces that of a lost call. It is verified itself, unless it has expired. */
    private boolean mayBeReplaced(CallStart lost) throws SQLException {
      String sql = "select from logged_call where tenant = ? and id = ?";
      return expiredUpTo.values().stream().anyMatch(lost.at()::isBefore)
          || Sql.exists(connection, sql, lost.run().tenant(), lost.run().id());
    }
  }
}
