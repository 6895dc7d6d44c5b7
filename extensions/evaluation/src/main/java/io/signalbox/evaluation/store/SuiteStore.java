package io.signalbox.evaluation.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.erasure.CaseContentCodec;
import io.signalbox.runtime.erasure.SuiteCaseEraser;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Stores suites and their cases. The content of a case is encrypted with a key of its own, and is
 * erased with any of its sources. Methods block, and fail with {@link RefusalException}.
 */
public record SuiteStore(Database database, ContentKeyStore keys) {
  private static final String SELECT_SUITES =
      """
      select name, description, checks, text_rules, revision, updated_at,
        (select count(*) from suite_case c where c.tenant = s.tenant and c.suite = s.name) as cases,
        (select count(*) from suite_case c where c.tenant = s.tenant and c.suite = s.name and status <> 'ready') as unusable,
        array(select kind || '/' || r.name from required_suite r where r.tenant = s.tenant and r.suite = s.name order by 1) as required_by
      from suite s where tenant = ? and
      """;

  /** The description and the conditions of a suite. */
  public record Definition(String description, JsonNode checks, TextRules rules) {}

  private static final String INSERT =
      "insert into suite values (?, ?, ?, cast(? as json), gen_random_uuid(), ?, now(), cast(? as json)) on conflict (tenant, name) do ";

  static final String INSERT_COPY =
      "insert into suite_case_copy (tenant, run, case_id) values (?, ?, ?) on conflict do nothing";
  private static final String UPDATE =
      """
      update set description = excluded.description, checks = excluded.checks, updated_at = now(),
        text_rules = excluded.text_rules,
        revision = case when cast(suite.checks as jsonb) = cast(excluded.checks as jsonb)
            and cast(suite.text_rules as jsonb) = cast(excluded.text_rules as jsonb)
          then suite.revision else excluded.revision end
      """;

  /** Covers the time between reading the clock here and starting the transaction. */
  private static final Duration CLOCK_MARGIN = Duration.ofSeconds(1);

  public DecisionStore decisions() {
    return new DecisionStore(database, keys);
  }

  public Optional<Suite> find(String tenant, String suite) {
    return database.callOrRefuse(it -> suites(it, "name = ?", tenant, suite)).stream().findFirst();
  }

  /** Lists the suites whose names follow the given one, and are among those in {@code only}. */
  public List<Suite> list(String tenant, Optional<List<String>> only, String after, int limit) {
    String condition = "(? or name = any (?)) and name > ? order by name limit ?";
    return database.callOrRefuse(
        it -> suites(it, condition, tenant, only.isEmpty(), only.orElse(List.of()), after, limit));
  }

  /** Creates or changes a suite. */
  public void put(String tenant, String suite, Definition definition) {
    change(
        tenant,
        connection -> {
          checkSuite(connection, tenant, suite);
          return replace(connection, tenant, suite, definition);
        });
  }

  private static void checkSuite(Connection connection, String tenant, String suite)
      throws SQLException {
    Precondition.current()
        .check(
            ResourceId.SUITE,
            () ->
                suites(connection, "name = ?", tenant, suite).stream().findAny().map(Suite::etag));
  }

  private void checkCase(Connection connection, String tenant, String caseId) throws SQLException {
    Precondition.current()
        .check(
            SuiteCase.KIND,
            () ->
                cases(connection, tenant).query("id = ?", caseId).stream()
                    .findAny()
                    .map(SuiteCase::etag));
  }

  /** Creates a suite unless it exists. */
  public void create(String tenant, String suite, Definition definition) {
    change(tenant, it -> store(it, tenant, suite, definition, "nothing"));
  }

  /** A judge that is replaced may have been wrong, so its decisions must not pass another trial. */
  private int replace(Connection connection, String tenant, String suite, Definition definition)
      throws SQLException {
    for (Suite before : suites(connection, "name = ?", tenant, suite)) {
      Optional<String> judge = before.rules().judge();
      if (judge.isPresent() && !judge.equals(definition.rules().judge())) {
        DecisionStore.removeJudge(connection, keys, tenant, suite, judge.get());
      }
    }
    return store(connection, tenant, suite, definition, UPDATE);
  }

  private static int store(
      Connection connection, String tenant, String suite, Definition definition, String onConflict)
      throws SQLException {
    String description = definition.description();
    String checks = definition.checks().toString();
    var key = ContentCipher.generate().key();
    String rules = definition.rules().toJson().toString();
    return Sql.update(
        connection, INSERT + onConflict, tenant, suite, description, checks, key, rules);
  }

  /** Deletes a suite that nothing requires, with its cases, evaluations and copies. */
  public void delete(String tenant, String suite, String by) {
    change(
        tenant,
        connection -> {
          List<String> requiredBy = require(connection, tenant, suite).requiredBy();
          checkSuite(connection, tenant, suite);
          if (!requiredBy.isEmpty()) {
            throw RefusalException.conflict(
                    "The suite '%s' is required by %s. Remove that requirement first."
                        .formatted(suite, String.join(", ", requiredBy)))
                .withCode(ErrorCode.RESOURCE_IN_USE);
          }
          new EvaluationRemover(connection, tenant).deleteAll(suite);
          Stream<SuiteCase> saved = cases(connection, tenant).query("suite = ?", suite).stream();
          new SuiteCaseEraser(connection, tenant, by, "Its suite was deleted.")
              .delete(saved.map(SuiteCase::id).toList());
          return Sql.update(
              connection, "delete from suite where tenant = ? and name = ?", tenant, suite);
        });
  }

  /** Returns the suite's secret key for pseudonyms. */
  public byte[] pseudonymKey(String tenant, String suite) {
    String sql = "select salt from suite where tenant = ? and name = ?";
    return database
        .callOrRefuse(it -> Sql.first(it, sql, row -> row.getBytes("salt"), tenant, suite))
        .orElseThrow(() -> notFound(suite));
  }

  /** Lists the cases whose names follow the given one. */
  public List<SuiteCase> listCases(String tenant, String suite, String after, int limit) {
    return queryCases(tenant, "suite = ? and name > ? order by name limit ?", suite, after, limit);
  }

  public Optional<SuiteCase> findCase(String tenant, String suite, String name) {
    return queryCases(tenant, "suite = ? and name = ?", suite, name).stream().findFirst();
  }

  public Optional<SuiteCase> findCaseById(String tenant, String id) {
    return queryCases(tenant, "id = ?", id).stream().findFirst();
  }

  private List<SuiteCase> queryCases(String tenant, String condition, Object... values) {
    return database.callOrRefuse(it -> cases(it, tenant).query(condition, values));
  }

  /** Returns the content of a case, unless it is erased, missing or deleted. */
  public Optional<JsonNode> loadContent(String tenant, String caseId) {
    return database.callOrRefuse(it -> cases(it, tenant).loadContent(caseId));
  }

  /**
   * Adds a case, or replaces the one with its name. It is refused if one of its sources was erased
   * while it was being read.
   *
   * @param suite absent for the case of a model comparison
   * @param age the time since its source began to be read
   */
  public SuiteCase saveCase(
      String tenant, Optional<String> suite, NewSuiteCase saved, Duration age) {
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

  /** Changes the content of a case, and returns the new content unless the case has none. */
  public Optional<JsonNode> updateCase(
      String tenant, String suite, String caseId, UnaryOperator<JsonNode> change) {
    return change(
        tenant,
        connection -> {
          checkCase(connection, tenant, caseId);
          Optional<JsonNode> content = cases(connection, tenant).loadContent(caseId).map(change);
          if (content.isPresent()
              && cases(connection, tenant).storeContent(caseId, content.get())) {
            revise(connection, tenant, suite);
          }
          return content;
        });
  }

  public void deleteCase(String tenant, String suite, String caseId, String by) {
    change(
        tenant,
        connection -> {
          checkCase(connection, tenant, caseId);
          new EvaluationRemover(connection, tenant).requireUnheldCases(List.of(caseId));
          new SuiteCaseEraser(connection, tenant, by, "Its case was deleted.")
              .delete(List.of(caseId));
          return revise(connection, tenant, suite);
        });
  }

  /** Creates or replaces a suite in one transaction. */
  public void importSuite(String tenant, String suite, SuiteImport imported, String by) {
    Set<String> kept = new HashSet<>(imported.isRepeated() ? imported.missing() : Set.of());
    imported.cases().forEach(it -> kept.add(it.name()));
    change(
        tenant,
        connection -> {
          checkSuite(connection, tenant, suite);
          SuiteCaseTable cases = cases(connection, tenant);
          List<SuiteCase> before = cases.query("suite = ?", suite);
          if (!imported.mayReplaceSaved() && !before.stream().allMatch(SuiteStore::isImported)) {
            throw RefusalException.conflict(
                "The suite '%s' has cases that were saved on this gateway. Import the files under another name, or ask to replace it."
                    .formatted(suite));
          }
          replace(connection, tenant, suite, imported.definition());
          var obsolete = before.stream().filter(it -> !isImported(it) || !kept.contains(it.name()));
          List<String> removed = obsolete.map(SuiteCase::id).toList();
          new EvaluationRemover(connection, tenant).requireUnheldCases(removed);
          new SuiteCaseEraser(connection, tenant, by, "Its case was replaced by an import.")
              .delete(removed);
          Set<String> missing = new HashSet<>(imported.missing());
          before.stream()
              .filter(it -> isImported(it) && kept.contains(it.name()))
              .forEach(it -> missing.remove(it.name()));
          for (String name : missing) {
            var source = new SuiteCase.Source(SuiteCase.Source.FILE, name);
            cases.upsert(
                suite, new NewSuiteCase(name, source, 0, 0, Json.object(), Set.of(), Set.of()));
          }
          boolean hasChanged = storeAll(cases, suite, imported.cases());
          boolean isRevised = hasChanged || !removed.isEmpty() || !missing.isEmpty();
          return isRevised ? revise(connection, tenant, suite) : 0;
        });
  }

  /** Stores cases that an earlier import named. */
  public void importCases(String tenant, String suite, List<NewSuiteCase> imported) {
    change(
        tenant,
        connection -> {
          checkSuite(connection, tenant, suite);
          SuiteCaseTable cases = cases(connection, tenant);
          for (NewSuiteCase it : imported) {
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

  private static boolean storeAll(SuiteCaseTable table, String suite, List<NewSuiteCase> cases)
      throws SQLException {
    boolean hasChanged = false;
    for (NewSuiteCase it : cases) {
      hasChanged |= table.storeImported(suite, it);
    }
    return hasChanged;
  }

  private static boolean isImported(SuiteCase it) {
    return it.source().kind().equals(SuiteCase.Source.FILE);
  }

  /**
   * Notes that a run is about to get a copy of a case, so that it is erased with the case. Returns
   * false if the case has no content any more, and the run must then not be started.
   */
  public boolean registerCopy(RunId run, String caseId) {
    return database.callOrRefuse(
        connection -> {
          String condition = "id = ? and status = 'ready' for share";
          boolean isReady = !cases(connection, run.tenant()).query(condition, caseId).isEmpty();
          if (isReady) {
            Sql.update(connection, INSERT_COPY, run.tenant(), run.id(), caseId);
          }
          return isReady;
        });
  }

  private static int revise(Connection connection, String tenant, String suite)
      throws SQLException {
    if (require(connection, tenant, suite).cases() > Suite.MAX_CASES) {
      throw RefusalException.invalid(
              "A suite can have at most %d cases. Use several suites.".formatted(Suite.MAX_CASES))
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    String sql =
        "update suite set revision = gen_random_uuid(), updated_at = now() where tenant = ? and name = ?";
    return Sql.update(connection, sql, tenant, suite);
  }

  private SuiteCaseTable cases(Connection connection, String tenant) {
    return new SuiteCaseTable(connection, keys, tenant);
  }

  private <T> T change(String tenant, Database.Work<T> work) {
    return database.callOrRefuse(
        connection -> {
          SuiteCaseEraser.lock(connection, tenant);
          return AuditOutbox.currentEntry().addTo(work).execute(connection);
        });
  }

  /** Reads suites with their numbers of cases and the definitions that require them. */
  private static List<Suite> suites(Connection connection, String condition, Object... values)
      throws SQLException {
    Sql.RowMapper<Suite> suite =
        row ->
            new Suite(
                row.getString("name"),
                row.getString("description"),
                Sql.json(row, "checks", JsonNode.class),
                TextRules.fromJson(Sql.json(row, "text_rules", JsonNode.class)),
                row.getInt("cases"),
                row.getInt("unusable"),
                row.getString("revision"),
                Sql.texts(row, "required_by"),
                Sql.instant(row, "updated_at"));
    return Sql.query(connection, SELECT_SUITES + condition, suite, values);
  }

  private static Suite require(Connection connection, String tenant, String suite)
      throws SQLException {
    Optional<Suite> found = suites(connection, "name = ?", tenant, suite).stream().findFirst();
    return found.orElseThrow(() -> notFound(suite));
  }

  private static RefusalException notFound(String suite) {
    return RefusalException.notFound("There is no suite '" + suite + "'.");
  }

  /** Reads and writes the cases of one tenant, in the transaction of the given connection. */
  private record SuiteCaseTable(Connection connection, ContentKeyStore keys, String tenant) {
    private static final String SELECT =
        "select id, name, status, source_kind, source_id, model_calls, tool_calls, created_at, coalesce(digest, status) as digest from suite_case where tenant = ? and ";

    private static final String UPSERT =
        """
        insert into suite_case (id, tenant, suite, name, status, source_kind, source_id, model_calls, tool_calls)
        values (?, ?, nullif(?, ''), ?, 'missing', ?, ?, ?, ?)
        on conflict (tenant, suite, name) do update set source_kind = excluded.source_kind,
          source_id = excluded.source_id, model_calls = excluded.model_calls, tool_calls = excluded.tool_calls
        returning id
        """;

    /** The threads and labels are copied now, because retention removes them before the case. */
    private static final String LINK =
        """
        with runs as (select unnest(cast(? as text[])) as id),
          threads as (select distinct t.id, t.name from runs r join model_call c on c.run = r.id
            join model_thread t on t.id = c.thread where c.tenant = ?),
          sources as (select 'run:' || r.id as source, v.labels from runs r
              left join run_view v on v.tenant = ? and v.id = r.id
            union all select 'thread:' || replace(cast(id as text), '-', ''), null from threads
            union all select 'thread-name:' || name, null from threads where name is not null
            union all select ?, null
            union all select 'session:' || unnest(cast(? as text[])), null)
        insert into suite_case_source select ?, ?, source, labels from sources on conflict do nothing
        """;

    List<SuiteCase> query(String condition, Object... values) throws SQLException {
      Sql.RowMapper<SuiteCase> mapper =
          row ->
              new SuiteCase(
                  row.getString("id"),
                  row.getString("name"),
                  SuiteCase.Status.valueOf(row.getString("status").toUpperCase(Locale.ROOT)),
                  new SuiteCase.Source(row.getString("source_kind"), row.getString("source_id")),
                  row.getInt("model_calls"),
                  row.getInt("tool_calls"),
                  Sql.instant(row, "created_at"),
                  Precondition.tagOf(row.getString("id"), row.getString("digest")));
      Object[] parameters = Stream.concat(Stream.of(tenant), Stream.of(values)).toArray();
      return Sql.query(connection, SELECT + condition, mapper, parameters);
    }

    Optional<JsonNode> loadContent(String id) throws SQLException {
      return CaseContentCodec.loadContent(connection, keys, tenant, id);
    }

    /** Creates or locks the row of a case, and returns its ID. A new case has no content yet. */
    String upsert(String suite, NewSuiteCase saved) throws SQLException {
      return Sql.single(
          connection,
          UPSERT,
          row -> row.getString("id"),
          UUID.randomUUID().toString(),
          tenant,
          suite,
          saved.name(),
          saved.source().kind(),
          saved.source().id(),
          saved.modelCalls(),
          saved.toolCalls());
    }

    /** Stores the content of a locked case, and returns whether it has changed. */
    boolean storeContent(String id, JsonNode content) throws SQLException {
      CaseContentCodec codec = CaseContentCodec.loadOrCreate(connection, keys, id);
      String plain = JsonDigest.of(content);
      String digest = codec.key().map(it -> HexFormat.of().formatHex(it.hmac(plain))).orElse(plain);
      String sql = "update suite_case set status = 'ready', digest = ?, content = ? where id = ?";
      return query("id = ? and status = 'ready' and digest = ?", id, digest).isEmpty()
          && Sql.update(connection, sql, digest, codec.encode(content), id) > 0;
    }

    /**
     * Stores an imported case and the decisions in its file, and returns whether one has changed.
     */
    boolean storeImported(String suite, NewSuiteCase imported) throws SQLException {
      String id = upsert(suite, imported);
      ObjectNode content = Json.object().setAll((ObjectNode) imported.content());
      TextDecisions decisions = TextDecisions.readFile(JsonFieldReader.of(content));
      boolean hasChanged = storeContent(id, content.without(TextDecisions.FIELD));
      var holder = new DecisionStore.OfCase(suite, id);
      return DecisionStore.change(connection, keys, holder, it -> it.withImported(decisions))
          || hasChanged;
    }

    /**
     * Records the sources of a case, and refuses it if one of them was erased within the given
     * time.
     */
    void link(String id, NewSuiteCase saved, Duration age) throws SQLException {
      String source = saved.source().kind() + ":" + saved.source().id();
      var sessions = Sql.column(saved.sessions(), it -> it.agent() + "/" + it.session());
      Sql.update(connection, LINK, saved.runs(), tenant, tenant, source, sessions, id, tenant);
      String erasedSince =
          "select 1 from suite_case_source s join suite_erased_source e using (tenant, source)"
              + " where s.case_id = ? and e.erased_at >= now() - ? * interval '1 millisecond' limit 1";
      if (Sql.exists(connection, erasedSince, id, age.toMillis())) {
        throw RefusalException.conflict(
                "A part of this %s was erased while it was being saved."
                    .formatted(saved.source().kind()))
            .withCode(ErrorCode.SUITE_CASE_UNUSABLE);
      }
    }
  }
}
