package io.signalbox.runtime.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.audit.AuditActivity;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.audit.CallRetention;
import io.signalbox.protocol.audit.DeletionRequest;
import io.signalbox.protocol.audit.ErasureRequest;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.audit.ChainVerifier.Violation;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.CallLogBarrier;
import io.signalbox.runtime.run.journal.RunJournalReader;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.UnreadableEntityTable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;

/** The audit archive, implemented on the gateway's database. */
public record JdbcAuditArchive(
    Database database,
    AuditSettings settings,
    ContentKeyStore contentKeys,
    Function<ErasureRequest, CompletionStage<JsonNode>> eraser,
    Function<DeletionRequest, CompletionStage<Done>> deleter,
    CallRetention retention)
    implements AuditArchive {

  /** Finds the distinct calls, changes of resources and controls of runs in the audit log. */
  private static final String ACTIVITY =
      """
      select actor, action, target, null as starter from %s e
      where tenant = ? and at >= ? and result = 'done'
        and (action in ('model.call', 'tool.call', 'agent.call', 'run.start') or starts_with(target, '/v1/'))
      union
      select e.actor, e.action, '', h.started_by from audit_entry e join entity_head h using (persistence_id)
      where e.tenant = ? and e.at >= ? and h.started_by <> e.actor
        and e.action in ('run.cancelled', 'run.suspended', 'run.resumed', 'run.retried', 'run.migrated', 'call.resolved')
      order by 1, 2, 3 limit ?
      """
          .formatted(AuditSource.ALL);

  @Override
  public CompletionStage<JsonNode> search(Search search) {
    return CallLogBarrier.callAfter(
        database, withTimeout(it -> new AuditSearch(it, contentKeys).page(search)));
  }

  @Override
  public CompletionStage<JsonNode> feed(Search search, boolean startsNow) {
    return database.call(withTimeout(it -> new AuditFeed(it, contentKeys, search).page(startsNow)));
  }

  @Override
  public CompletionStage<List<AuditActivity>> activity(String tenant, Instant from, int limit) {
    Sql.RowMapper<AuditActivity> read =
        row ->
            new AuditActivity(
                row.getString("actor"),
                row.getString("action"),
                row.getString("target"),
                Sql.optionalText(row, "starter"));
    return CallLogBarrier.callAfter(
        database,
        withTimeout(it -> Sql.query(it, ACTIVITY, read, tenant, from, tenant, from, limit)));
  }

  private <T> Database.Work<T> withTimeout(Database.Work<T> work) {
    String sql = "set local statement_timeout = " + settings.ledger().statementTimeout().toMillis();
    return connection -> {
      Sql.execute(connection, sql);
      return work.execute(connection);
    };
  }

  @Override
  public void export(Search search, boolean cef, UnaryOperator<JsonNode> mask, OutputStream out)
      throws IOException {
    CallLogBarrier.await(database);
    runExport(
        connection ->
            new AuditSearch(connection, contentKeys)
                .<IOException>forEachMatch(
                    search,
                    found -> {
                      JsonNode entry = mask.apply(found);
                      String line =
                          cef ? CefFormatter.format(entry, search.tenant()) : entry.toString();
                      out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
                    }));
  }

  @Override
  public void exportEvidence(boolean rows, OutputStream out) throws IOException {
    runExport(connection -> CheckpointExport.write(connection, rows, out));
  }

  /** Writes output while it reads from the database. */
  @FunctionalInterface
  private interface ExportWork {
    void run(Connection connection) throws SQLException, IOException;
  }

  private void runExport(ExportWork work) throws IOException {
    try (Connection connection = database.pool().getConnection()) {
      connection.setAutoCommit(false);
      try {
        // The reader of the output may pause for longer than a transaction may normally be idle.
        Sql.execute(connection, "set local idle_in_transaction_session_timeout = '60s'");
        work.run(connection);
      } finally {
        connection.rollback();
      }
    } catch (SQLException e) {
      throw new IOException("The audit trail cannot be read.", e);
    }
  }

  @Override
  public CompletionStage<JsonNode> verify(String tenant) {
    return database.call(connection -> verifyTenant(connection, tenant));
  }

  private JsonNode verifyTenant(Connection connection, String tenant) throws SQLException {
    AuditJournalReader journal = new AuditJournalReader(connection);
    journal.useSnapshotIsolation();
    Optional<AuditCheckpoint.Signed> latest = journal.latestCheckpoint();
    MerkleTree tree = new MerkleTree();
    journal.heads(tree::add);
    ChainVerifier verifier = new ChainVerifier();
    if (latest.isPresent() && !latest.get().hasValidSignature()) {
      verifier.report(new Violation("checkpoint", 0, "the signature does not match the statement"));
    }
    if (latest.isPresent() && !latest.get().checkpoint().root().equals(tree.finish())) {
      verifier.report(new Violation("checkpoint", 0, "the heads do not produce the signed root"));
    }
    AuditCheckpoint upTo =
        latest
            .map(AuditCheckpoint.Signed::checkpoint)
            .orElseGet(() -> new AuditCheckpoint(0, Instant.EPOCH, "", 0, "", "0", 0));
    AuditViewComparison view = new AuditViewComparison(connection, contentKeys, tenant, Set.of());
    journal.forEachRow(
        Optional.of(tenant),
        upTo,
        (row, head) -> view.addRow(row, head, verifier.addRow(row, _ -> head)),
        verifier::reportMissing);
    verifier.finishEntity();
    view.differences(upTo).forEach(verifier::report);
    ObjectNode result = verifier.toJson();
    if (latest.isPresent()) {
      var checkpoint = latest.get().checkpoint();
      result.put("checkpoint", checkpoint.number()).put("at", checkpoint.at().toString());
      result.put("keyId", latest.get().keyId());
    }
    return result;
  }

  @Override
  public CompletionStage<JsonNode> report(String tenant, Instant from, Instant to) {
    return CallLogBarrier.callAfter(
        database, withTimeout(it -> AuditReport.of(it, tenant, from, to)));
  }

  @Override
  public CompletionStage<JsonNode> checkpoint() {
    return database
        .call(connection -> new AuditJournalReader(connection).latestCheckpoint())
        .thenApply(it -> it.<JsonNode>map(AuditCheckpoint.Signed::toJson).orElseGet(Json::object));
  }

  @Override
  public CompletionStage<JsonNode> keys() {
    return database.call(JdbcAuditArchive::listKeys);
  }

  private static JsonNode listKeys(Connection connection) throws SQLException {
    ObjectNode page = Json.object();
    ArrayNode items = page.putArray("items");
    Sql.forEach(
        connection,
        "select id, public_key, created_at, endorsed_by, endorsement from audit_key"
            + " order by created_at desc, id",
        row -> {
          ObjectNode key =
              items
                  .addObject()
                  .put("id", row.getString("id"))
                  .put("algorithm", CheckpointSigningKey.ALGORITHM)
                  .put("publicKey", row.getString("public_key"))
                  .put("createdAt", Sql.instant(row, "created_at").toString());
          if (row.getString("endorsed_by") != null) {
            key.put("endorsedBy", row.getString("endorsed_by"))
                .put("endorsement", row.getString("endorsement"));
          }
        });
    return page;
  }

  @Override
  public CompletionStage<JsonNode> rotateKey() {
    AuditOutbox.ChangeEntry entry = AuditOutbox.currentEntry();
    return Blocking.runOnVirtualThread(() -> rotateSigningKey(entry));
  }

  /**
   * A file cannot join a transaction, so it is replaced only after the key and its entry are
   * stored.
   */
  private synchronized JsonNode rotateSigningKey(AuditOutbox.ChangeEntry entry) {
    try {
      return CheckpointSigningKey.rotate(
          settings.keyFile(),
          (old, successor) ->
              database.callOrRefuse(entry.addTo(it -> endorse(it, old, successor))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JsonNode endorse(
      Connection connection, CheckpointSigningKey old, CheckpointSigningKey successor)
      throws SQLException {
    String endorsement = old.sign("signalbox audit key 1\n" + successor.publicKey() + "\n");
    String insertOld =
        "insert into audit_key (id, public_key, created_at) values (?, ?,"
            + " clock_timestamp()) on conflict do nothing";
    Sql.update(connection, insertOld, old.id(), old.publicKey());
    String sql =
        "insert into audit_key (id, public_key, created_at, endorsed_by, endorsement)"
            + " values (?, ?, clock_timestamp(), ?, ?)";
    Sql.update(connection, sql, successor.id(), successor.publicKey(), old.id(), endorsement);
    return Json.object()
        .put("id", successor.id())
        .put("algorithm", CheckpointSigningKey.ALGORITHM)
        .put("publicKey", successor.publicKey())
        .put("endorsedBy", old.id())
        .put("endorsement", endorsement);
  }

  @Override
  public CompletionStage<JsonNode> holds(String tenant) {
    return database.call(connection -> LegalHoldTable.list(connection, tenant));
  }

  @Override
  public CompletionStage<JsonNode> placeHold(
      String tenant,
      String name,
      Optional<String> namespace,
      Optional<String> run,
      String reason,
      String by) {
    return changeHold(
        tenant, name, it -> LegalHoldTable.put(it, tenant, name, namespace, run, reason, by));
  }

  @Override
  public CompletionStage<Boolean> releaseHold(String tenant, String name) {
    return changeHold(tenant, name, it -> LegalHoldTable.remove(it, tenant, name));
  }

  private <T> CompletionStage<T> changeHold(String tenant, String name, Database.Work<T> change) {
    Precondition precondition = Precondition.current();
    return database.call(
        AuditOutbox.withEntry(
            connection -> {
              Sql.lock(connection, tenant, Precondition.HOLD, name);
              precondition.check(
                  Precondition.HOLD,
                  () ->
                      LegalHoldTable.find(connection, tenant, name).map(AuditArchive::etagOfHold));
              return change.execute(connection);
            }));
  }

  @Override
  public CompletionStage<JsonNode> erase(ErasureRequest request) {
    return eraser.apply(request);
  }

  @Override
  public CompletionStage<Optional<String>> findHold(String tenant, String run) {
    // A hold on a namespace covers a logged call only once the call is listed.
    return new RunJournalReader(database, contentKeys)
        .findLoggedCall(new RunId(tenant, run))
        .thenCompose(_ -> database.call(it -> LegalHoldTable.findCovering(it, tenant, run)));
  }

  @Override
  public CompletionStage<Done> delete(DeletionRequest request) {
    return deleter.apply(request);
  }

  @Override
  public CompletionStage<JsonNode> unreadableEntities(Optional<String> tenant) {
    return database.call(connection -> UnreadableEntityTable.list(connection, tenant));
  }

  /** Computes the statistics of a period for an auditor. */
  private static final class AuditReport {
    private static final String OF_PERIOD =
        " from " + AuditSource.ALL + " e where tenant = ? and at >= ? and at < ? ";
    private static final Map<String, String> SECTIONS = sections();

    private static Map<String, String> sections() {
      Map<String, String> sections = new LinkedHashMap<>();
      sections.put(
          "actions",
          "select action, result, count(*) as count"
              + OF_PERIOD
              + "group by action, result order by count(*) desc, action, result limit 500");
      sections.put(
          "actors",
          "select actor, count(*) as count, count(*) filter (where result = 'refused') as refused"
              + OF_PERIOD
              + "group by actor order by count(*) desc, actor limit 500");
      sections.put(
          "refusals",
          "select rule, action, count(*) as count"
              + OF_PERIOD
              + "and result = 'refused' group by rule, action order by count(*) desc, rule limit"
              + " 500");
      sections.put(
          "approvals",
          "select actor, action, count(*) as count"
              + OF_PERIOD
              + "and action like 'approval.%' group by actor, action order by actor, action limit"
              + " 500");
      sections.put(
          "administration",
          "select at, actor, action, target"
              + " from audit_entry where tenant = ? and at >= ? and at < ? "
              + "and persistence_id like 'gate|%' and result = 'done' and action <> 'login'"
              + " order by at limit 1000");
      sections.put(
          "gone",
          "select at, actor, action, target"
              + OF_PERIOD
              + "and action in ('run.deleted', 'run.erased', 'session.erased')"
              + " order by at limit 1000");
      return sections;
    }

    static ObjectNode of(Connection connection, String tenant, Instant from, Instant to)
        throws SQLException {
      ObjectNode report = Json.object().put("from", from.toString()).put("to", to.toString());
      for (Map.Entry<String, String> section : SECTIONS.entrySet()) {
        report.set(section.getKey(), rows(connection, section.getValue(), tenant, from, to));
      }
      String checkpoints =
          """
              select count(*) as count, min(number) as first, max(number) as last,
                count(distinct key_id) as keys from audit_checkpoint
              where cast(? as text) <> '' and at >= ? and at < ?
              """;
      report.set("checkpoints", rows(connection, checkpoints, tenant, from, to));
      String holds =
          """
              select name, namespace, run, reason, placed_by, placed_at from legal_hold
              where tenant = ? and placed_at < greatest(cast(? as timestamptz), ?) order by name
              """;
      report.set("holds", rows(connection, holds, tenant, from, to));
      return report;
    }

    private static ArrayNode rows(
        Connection connection, String sql, String tenant, Instant from, Instant to)
        throws SQLException {
      return Json.MAPPER
          .createArrayNode()
          .addAll(Sql.query(connection, sql, AuditReport::line, tenant, from, to));
    }

    private static ObjectNode line(ResultSet row) throws SQLException {
      ObjectNode line = Json.object();
      ResultSetMetaData columns = row.getMetaData();
      for (int column = 1; column <= columns.getColumnCount(); column++) {
        String name = columns.getColumnLabel(column);
        switch (row.getObject(name)) {
          case Long number -> line.put(name, number);
          case java.sql.Timestamp time -> line.put(name, time.toInstant().toString());
          case null -> line.putNull(name);
          case Object other -> line.put(name, other.toString());
        }
      }
      return line;
    }
  }

  /** Formats an audit entry as a line of ArcSight's Common Event Format, version 0. */
  private static final class CefFormatter {
    static String format(JsonNode entry, String tenant) {
      String action = entry.path("action").asText();
      String result = entry.path("result").asText();
      int severity =
          switch (result) {
            case "refused" -> 6;
            case "failed" -> 4;
            default -> 2;
          };
      String header = escapeHeader(action) + "|" + escapeHeader(action + " " + result);
      var line = new StringBuilder("CEF:0|Signalbox|Signalbox|1|" + header + "|" + severity + "|");
      long millis = java.time.Instant.parse(entry.path("at").asText()).toEpochMilli();
      appendField(line, "rt", Long.toString(millis));
      appendField(line, "externalId", entry.path("id").asText());
      appendField(line, "suser", entry.path("actor").asText());
      appendField(line, "act", action);
      appendField(line, "outcome", result);
      appendField(line, "request", entry.path("target").asText());
      appendField(line, "src", entry.at("/detail/detail/address").asText());
      appendCustomString(line, 1, "tenant", tenant);
      appendCustomString(line, 2, "run", entry.path("run").asText());
      appendCustomString(line, 3, "rule", entry.path("rule").asText());
      appendCustomString(line, 4, "callState", entry.path("callState").asText());
      return line.toString().stripTrailing();
    }

    private static void appendCustomString(
        StringBuilder line, int number, String label, String value) {
      if (!value.isEmpty()) {
        appendField(line, "cs" + number + "Label", label);
        appendField(line, "cs" + number, value);
      }
    }

    private static void appendField(StringBuilder line, String key, String value) {
      if (!value.isEmpty()) {
        line.append(key).append('=').append(escapeExtension(value)).append(' ');
      }
    }

    private static String escapeHeader(String text) {
      return text.replace("\\", "\\\\").replace("|", "\\|").replaceAll("[\\r\\n]+", " ");
    }

    private static String escapeExtension(String text) {
      return text.replace("\\", "\\\\")
          .replace("=", "\\=")
          .replace("\r", "\\r")
          .replace("\n", "\\n");
    }
  }
}
