package io.signalbox.runtime.suite;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.suite.Suite;
import io.signalbox.protocol.suite.SuiteCase;
import io.signalbox.protocol.suite.SuiteStore;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Keeps suites in the tables {@code suite} and {@code suite_case}. */
public record PostgresSuiteStore(Database database, ContentKeyStore keys) implements SuiteStore {
  private static final String INSERT =
      "insert into suite values (?, ?, ?, cast(? as json), gen_random_uuid(), ?) on conflict (tenant, name) do ";

  private static final String UPDATE =
      """
      update set description = excluded.description, checks = excluded.checks, updated_at = now(),
        revision = case when cast(suite.checks as jsonb) = cast(excluded.checks as jsonb)
          then suite.revision else excluded.revision end
      """;

  /** Covers the time between reading the clock here and starting the transaction. */
  private static final Duration CLOCK_MARGIN = Duration.ofSeconds(1);

  @Override
  public Optional<Suite> find(String tenant, String suite) {
    return database.callOrRefuse(it -> SuiteQueries.query(it, "name = ?", tenant, suite)).stream()
        .findFirst();
  }

  @Override
  public List<Suite> list(String tenant, Optional<List<String>> only, String after, int limit) {
    return database.callOrRefuse(
        it ->
            SuiteQueries.query(
                it,
                "(? or name = any (?)) and name > ? order by name limit ?",
                tenant,
                only.isEmpty(),
                only.orElse(List.of()).toArray(String[]::new),
                after,
                limit));
  }

  @Override
  public void put(String tenant, String suite, Definition definition) {
    change(tenant, it -> store(it, tenant, suite, definition, UPDATE));
  }

  @Override
  public void create(String tenant, String suite, Definition definition) {
    change(tenant, it -> store(it, tenant, suite, definition, "nothing"));
  }

  private static int store(
      Connection connection, String tenant, String suite, Definition definition, String onConflict)
      throws SQLException {
    return Sql.update(
        connection,
        INSERT + onConflict,
        tenant,
        suite,
        definition.description(),
        definition.checks().toString(),
        ContentCipher.generate().key());
  }

  @Override
  public void delete(String tenant, String suite, String by) {
    change(
        tenant,
        connection -> {
          List<String> requiredBy = SuiteQueries.require(connection, tenant, suite).requiredBy();
          if (!requiredBy.isEmpty()) {
            throw RefusalException.conflict(
                    "The suite '%s' is required by %s. Remove that requirement first."
                        .formatted(suite, String.join(", ", requiredBy)))
                .withCode(ErrorCode.RESOURCE_IN_USE);
          }
          new EvaluationRemover(connection, tenant).deleteAll(suite);
          new SuiteCaseEraser(connection, tenant, by, "Its suite was deleted.")
              .delete(
                  cases(connection, tenant).query("suite = ?", suite).stream()
                      .map(SuiteCase::id)
                      .toList());
          return Sql.update(
              connection, "delete from suite where tenant = ? and name = ?", tenant, suite);
        });
  }

  @Override
  public byte[] pseudonymKey(String tenant, String suite) {
    return database
        .callOrRefuse(
            it ->
                Sql.query(
                    it,
                    "select salt from suite where tenant = ? and name = ?",
                    row -> row.getBytes(1),
                    tenant,
                    suite))
        .stream()
        .findFirst()
        .orElseThrow(() -> SuiteQueries.notFound(suite));
  }

  @Override
  public List<SuiteCase> listCases(String tenant, String suite, String after, int limit) {
    return database.callOrRefuse(
        it ->
            cases(it, tenant)
                .query("suite = ? and name > ? order by name limit ?", suite, after, limit));
  }

  @Override
  public Optional<SuiteCase> findCase(String tenant, String suite, String name) {
    return database
        .callOrRefuse(it -> cases(it, tenant).query("suite = ? and name = ?", suite, name))
        .stream()
        .findFirst();
  }

  @Override
  public Optional<SuiteCase> findCaseById(String tenant, String id) {
    return database.callOrRefuse(it -> cases(it, tenant).query("id = ?", id)).stream().findFirst();
  }

  @Override
  public Optional<JsonNode> loadContent(String tenant, String caseId) {
    return database.callOrRefuse(it -> cases(it, tenant).loadContent(caseId));
  }

  @Override
  public SuiteCase saveCase(String tenant, Optional<String> suite, NewCase saved, Duration age) {
    return change(
        tenant,
        connection -> {
          SuiteCaseTable cases = cases(connection, tenant);
          String id = cases.upsert(suite.orElse(""), saved);
          cases.link(id, saved, age.plus(CLOCK_MARGIN));
          if (cases.storeContent(id, saved.content()) && suite.isPresent()) {
            revise(connection, tenant, suite.get());
          }
          return cases.query("id = ?", id).getFirst();
        });
  }

  @Override
  public Optional<JsonNode> updateCase(
      String tenant, String suite, String caseId, UnaryOperator<JsonNode> change) {
    return change(
        tenant,
        connection -> {
          Optional<JsonNode> content = cases(connection, tenant).loadContent(caseId).map(change);
          if (content.isPresent()
              && cases(connection, tenant).storeContent(caseId, content.get())) {
            revise(connection, tenant, suite);
          }
          return content;
        });
  }

  @Override
  public void deleteCase(String tenant, String suite, String caseId, String by) {
    change(
        tenant,
        connection -> {
          new EvaluationRemover(connection, tenant).requireUnheldCases(List.of(caseId));
          new SuiteCaseEraser(connection, tenant, by, "Its case was deleted.")
              .delete(List.of(caseId));
          return revise(connection, tenant, suite);
        });
  }

  @Override
  public void importSuite(String tenant, String suite, Import imported, String by) {
    Set<String> kept = new HashSet<>(imported.isRepeated() ? imported.missing() : Set.of());
    imported.cases().forEach(it -> kept.add(it.name()));
    change(
        tenant,
        connection -> {
          SuiteCaseTable cases = cases(connection, tenant);
          List<SuiteCase> before = cases.query("suite = ?", suite);
          if (!imported.mayReplaceSaved()
              && !before.stream().allMatch(PostgresSuiteStore::isImported)) {
            throw RefusalException.conflict(
                "The suite '%s' has cases that were saved on this gateway. Import the files under another name, or ask to replace it."
                    .formatted(suite));
          }
          store(connection, tenant, suite, imported.definition(), UPDATE);
          List<String> removed =
              before.stream()
                  .filter(it -> !isImported(it) || !kept.contains(it.name()))
                  .map(SuiteCase::id)
                  .toList();
          new EvaluationRemover(connection, tenant).requireUnheldCases(removed);
          new SuiteCaseEraser(connection, tenant, by, "Its case was replaced by an import.")
              .delete(removed);
          Set<String> missing = new HashSet<>(imported.missing());
          before.stream()
              .filter(it -> isImported(it) && kept.contains(it.name()))
              .forEach(it -> missing.remove(it.name()));
          for (String name : missing) {
            cases.upsert(
                suite,
                new NewCase(
                    name,
                    new SuiteCase.Source(SuiteCase.Source.FILE, name),
                    0,
                    0,
                    Json.object(),
                    Set.of()));
          }
          boolean hasChanged = storeAll(cases, suite, imported.cases());
          return hasChanged || !removed.isEmpty() || !missing.isEmpty()
              ? revise(connection, tenant, suite)
              : 0;
        });
  }

  @Override
  public void importCases(String tenant, String suite, List<NewCase> imported) {
    change(
        tenant,
        connection -> {
          SuiteCaseTable cases = cases(connection, tenant);
          for (NewCase it : imported) {
            if (cases
                .query("suite = ? and name = ? and source_kind = 'file'", suite, it.name())
                .isEmpty()) {
              throw RefusalException.invalid(
                      "The case '%s' is not listed in the suite.json that was imported as '%s'."
                          .formatted(it.name(), suite))
                  .withCode(ErrorCode.SUITE_FILE_FOREIGN);
            }
          }
          return storeAll(cases, suite, imported) ? revise(connection, tenant, suite) : 0;
        });
  }

  private static boolean storeAll(SuiteCaseTable table, String suite, List<NewCase> cases)
      throws SQLException {
    boolean hasChanged = false;
    for (NewCase it : cases) {
      hasChanged |= table.storeContent(table.upsert(suite, it), it.content());
    }
    return hasChanged;
  }

  private static boolean isImported(SuiteCase it) {
    return it.source().kind().equals(SuiteCase.Source.FILE);
  }

  @Override
  public boolean registerCopy(RunId run, String caseId) {
    return database.callOrRefuse(
        connection -> {
          boolean isReady =
              !cases(connection, run.tenant())
                  .query("id = ? and status = 'ready' for share", caseId)
                  .isEmpty();
          if (isReady) {
            Sql.update(
                connection,
                "insert into suite_case_copy (tenant, run, case_id) values (?, ?, ?) on conflict do nothing",
                run.tenant(),
                run.id(),
                caseId);
          }
          return isReady;
        });
  }

  private static int revise(Connection connection, String tenant, String suite)
      throws SQLException {
    if (SuiteQueries.require(connection, tenant, suite).cases() > Suite.MAX_CASES) {
      throw RefusalException.invalid(
              "A suite can have at most %d cases. Use several suites.".formatted(Suite.MAX_CASES))
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    return Sql.update(
        connection,
        "update suite set revision = gen_random_uuid(), updated_at = now() where tenant = ? and name = ?",
        tenant,
        suite);
  }

  private SuiteCaseTable cases(Connection connection, String tenant) {
    return new SuiteCaseTable(connection, keys, tenant);
  }

  private <T> T change(String tenant, Database.Work<T> work) {
    return database.callOrRefuse(
        connection -> {
          SuiteCaseEraser.lock(connection, tenant);
          return work.execute(connection);
        });
  }
}
