package io.signalbox.runtime.suite;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.suite.DefinitionDraft;
import io.signalbox.protocol.suite.DraftStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.security.Key;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/**
 * Keeps drafts in the table {@code definition_draft}, and requirements in {@code required_suite}.
 */
public record PostgresDraftStore(Database database) implements DraftStore {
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

  @Override
  public Optional<DefinitionDraft> find(Key key) {
    return database
        .callOrRefuse(
            it ->
                Sql.query(
                    it,
                    "select definition, digest, author, base_version, updated_at from definition_draft"
                        + IS_KEY,
                    row ->
                        new DefinitionDraft(
                            key.name(),
                            Sql.parseJson(row.getString(1), JsonNode.class),
                            row.getString(2),
                            row.getString(3),
                            Optional.ofNullable(row.getString(4)),
                            Sql.optionalInstant(row, "updated_at").orElseThrow()),
                    key.tenant(),
                    key.kind(),
                    key.name()))
        .stream()
        .findFirst();
  }

  @Override
  public List<ListedDraft> list(
      String tenant, String kind, Optional<List<String>> only, String after, int limit) {
    return database.callOrRefuse(
        it ->
            Sql.query(
                it,
                "select name, digest, author, base_version, updated_at from definition_draft"
                    + " where tenant = ? and kind = ? and (? or name = any (?)) and name > ? order by name limit ?",
                row ->
                    new ListedDraft(
                        row.getString(1),
                        row.getString(2),
                        row.getString(3),
                        Optional.ofNullable(row.getString(4)),
                        Sql.optionalInstant(row, "updated_at").orElseThrow()),
                tenant,
                kind,
                only.isEmpty(),
                only.orElse(List.of()).toArray(String[]::new),
                after,
                limit));
  }

  @Override
  public void put(Key key, DefinitionDraft draft) {
    database.callOrRefuse(
        it ->
            Sql.update(
                it,
                PUT,
                key.tenant(),
                key.kind(),
                key.name(),
                draft.definition().toString(),
                draft.digest(),
                draft.author(),
                draft.baseVersion().orElse(""),
                draft.updatedAt().atOffset(ZoneOffset.UTC)));
  }

  @Override
  public void replaceDigest(Key key, String digest, String replacement) {
    database.callOrRefuse(
        it ->
            Sql.update(
                it,
                "update definition_draft set digest = ?" + IS_KEY + " and digest = ?",
                replacement,
                key.tenant(),
                key.kind(),
                key.name(),
                digest));
  }

  @Override
  public void delete(Key key, String digest) {
    database.callOrRefuse(
        it ->
            Sql.update(
                it,
                "delete from definition_draft" + IS_KEY + " and digest = ?",
                key.tenant(),
                key.kind(),
                key.name(),
                digest));
  }

  @Override
  public Optional<Requirement> findRequirement(Key key) {
    return database.callOrRefuse(it -> new PublicationGate(it, key).findRequirement());
  }

  @Override
  public void putRequirement(Key key, Requirement required) {
    int stored =
        database.callOrRefuse(
            connection -> {
              SuiteCaseEraser.lock(connection, key.tenant());
              return Sql.update(
                  connection,
                  REQUIRE,
                  key.kind(),
                  key.name(),
                  required.minPassRate(),
                  required.minRepeats(),
                  key.tenant(),
                  required.suite());
            });
    if (stored == 0) {
      throw RefusalException.invalid(
          "There is no suite '" + required.suite() + "'. Create it first.");
    }
  }

  @Override
  public boolean deleteRequirement(Key key) {
    return database.callOrRefuse(
            it ->
                Sql.update(
                    it,
                    "delete from required_suite" + IS_KEY,
                    key.tenant(),
                    key.kind(),
                    key.name()))
        > 0;
  }

  @Override
  public Members findMembers(Candidate subject, Optional<Candidate> member) {
    return database.callOrRefuse(
        connection -> {
          MemberFinder finder = new MemberFinder(connection, subject.key().tenant());
          member.ifPresent(finder::assumeLive);
          return finder.findMembers(subject);
        });
  }

  @Override
  public Readiness findReadiness(Candidate candidate) {
    return database.callOrRefuse(
        it -> new PublicationGate(it, candidate.key()).findReadiness(candidate));
  }
}
