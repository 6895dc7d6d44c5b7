package io.signalbox.evaluation.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.runtime.catalog.publication.CandidateDefinition;
import io.signalbox.runtime.catalog.publication.DefinitionKey;
import io.signalbox.runtime.catalog.publication.DefinitionMembers;
import io.signalbox.runtime.catalog.publication.MemberFinder;
import io.signalbox.runtime.catalog.publication.PublicationGate;
import io.signalbox.runtime.catalog.publication.SuiteRequirement;
import io.signalbox.runtime.erasure.SuiteCaseEraser;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Stores the drafts of agents and crews, and the suites that they must pass. Methods block, and
 * fail with {@link RefusalException}.
 */
public record DraftStore(Database database) {
  /** A draft in a list, without its definition. */
  public record ListedDraft(
      String name, String digest, String author, Optional<String> baseVersion, Instant updatedAt) {}

  /** The kind that a {@link Precondition} names for a required suite. */
  public static final String REQUIREMENT = "required-suite";

  private static final String IS_KEY = " where tenant = ? and kind = ? and name = ?";

  private static final String PUT =
      """
      insert into definition_draft values (?, ?, ?, cast(? as json), ?, ?, nullif(?, ''), ?)
      on conflict (tenant, kind, name) do update set definition = excluded.definition, digest = excluded.digest,
        author = excluded.author, base_version = excluded.base_version, updated_at = excluded.updated_at
      """;

  private static final String REQUIRE =
      """
      insert into required_suite select tenant, ?, ?, name, ?, ? from suite where tenant = ? and name = ?
      on conflict (tenant, kind, name) do update set suite = excluded.suite,
        min_pass_rate = excluded.min_pass_rate, min_repeats = excluded.min_repeats
      """;

  public Optional<DefinitionDraft> find(DefinitionKey key) {
    return database.callOrRefuse(it -> find(it, key));
  }

  private static Optional<DefinitionDraft> find(Connection connection, DefinitionKey key)
      throws SQLException {
    String sql =
        "select definition, digest, author, base_version, updated_at from definition_draft"
            + IS_KEY;
    Sql.RowMapper<DefinitionDraft> draft =
        row ->
            new DefinitionDraft(
                key.name(),
                Sql.json(row, "definition", JsonNode.class),
                row.getString("digest"),
                row.getString("author"),
                Sql.optionalText(row, "base_version"),
                Sql.instant(row, "updated_at"));
    return Sql.first(connection, sql, draft, key.tenant(), key.kind(), key.name());
  }

  /** Lists the drafts of one kind whose names follow the given one, and are among {@code only}. */
  public List<ListedDraft> list(
      String tenant, String kind, Optional<List<String>> only, String after, int limit) {
    String sql =
        "select name, digest, author, base_version, updated_at from definition_draft"
            + " where tenant = ? and kind = ? and (? or name = any (?)) and name > ? order by name limit ?";
    Sql.RowMapper<ListedDraft> draft =
        row ->
            new ListedDraft(
                row.getString("name"),
                row.getString("digest"),
                row.getString("author"),
                Sql.optionalText(row, "base_version"),
                Sql.instant(row, "updated_at"));
    List<String> names = only.orElse(List.of());
    return database.callOrRefuse(
        it -> Sql.query(it, sql, draft, tenant, kind, only.isEmpty(), names, after, limit));
  }

  public void put(DefinitionKey key, DefinitionDraft draft) {
    update(
        key,
        PUT,
        key.tenant(),
        key.kind(),
        key.name(),
        draft.definition().toString(),
        draft.digest(),
        draft.author(),
        draft.baseVersion().orElse(""),
        draft.updatedAt());
  }

  /** Replaces the digest of a crew's draft, which its members affect, if the draft is unchanged. */
  public void replaceDigest(DefinitionKey key, String digest, String replacement) {
    String sql = "update definition_draft set digest = ?" + IS_KEY + " and digest = ?";
    database.callOrRefuse(
        it -> Sql.update(it, sql, replacement, key.tenant(), key.kind(), key.name(), digest));
  }

  /** Deletes the draft if it still has this digest. */
  public void delete(DefinitionKey key, String digest) {
    String sql = "delete from definition_draft" + IS_KEY + " and digest = ?";
    update(key, sql, key.tenant(), key.kind(), key.name(), digest);
  }

  public Optional<SuiteRequirement> findRequirement(DefinitionKey key) {
    return database.callOrRefuse(it -> new PublicationGate(it, key).findRequirement());
  }

  public void putRequirement(DefinitionKey key, SuiteRequirement required) {
    Database.Work<Integer> store =
        connection -> {
          SuiteCaseEraser.lock(connection, key.tenant());
          lockAndCheck(connection, key);
          double passRate = required.minPassRate();
          int repeats = required.minRepeats();
          String suite = required.suite();
          return Sql.update(
              connection, REQUIRE, key.kind(), key.name(), passRate, repeats, key.tenant(), suite);
        };
    int stored = database.callOrRefuse(AuditOutbox.currentEntry().addTo(store));
    if (stored == 0) {
      throw RefusalException.invalid(
          "There is no suite '" + required.suite() + "'. Create it first.");
    }
  }

  /** Returns whether there was a requirement. */
  public boolean deleteRequirement(DefinitionKey key) {
    return update(key, "delete from required_suite" + IS_KEY, key.tenant(), key.kind(), key.name());
  }

  /** Returns the members of the subject, as they would be if the given one of them were live. */
  public DefinitionMembers findMembers(
      CandidateDefinition subject, Optional<CandidateDefinition> member) {
    return database.callOrRefuse(
        connection -> {
          MemberFinder finder = new MemberFinder(connection, subject.key().tenant());
          member.ifPresent(finder::assumeLive);
          return finder.findMembers(subject);
        });
  }

  /**
   * Checks a definition against its own required suite, and against those of the definitions whose
   * member it is.
   */
  public PublicationGate.Readiness findReadiness(CandidateDefinition candidate) {
    return database.callOrRefuse(
        it -> new PublicationGate(it, candidate.key()).findReadiness(candidate));
  }

  private boolean update(DefinitionKey key, String statement, Object... values) {
    Database.Work<Integer> change =
        connection -> {
          lockAndCheck(connection, key);
          return Sql.update(connection, statement, values);
        };
    return database.callOrRefuse(AuditOutbox.withEntry(change)) > 0;
  }

  private static void lockAndCheck(Connection connection, DefinitionKey key) throws SQLException {
    Sql.lock(connection, key.tenant(), DefinitionDraft.KIND, key.kind(), key.name());
    Precondition precondition = Precondition.current();
    precondition.check(
        DefinitionDraft.KIND, () -> find(connection, key).map(DefinitionDraft::etag));
    precondition.check(
        REQUIREMENT,
        () -> new PublicationGate(connection, key).findRequirement().map(DraftStore::etagOf));
  }

  /** Returns the entity tag of a requirement. */
  public static String etagOf(SuiteRequirement it) {
    return Precondition.tagOf(it.suite(), it.minPassRate(), it.minRepeats());
  }
}
