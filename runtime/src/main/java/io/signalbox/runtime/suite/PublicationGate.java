package io.signalbox.runtime.suite;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.suite.DefinitionDraft;
import io.signalbox.protocol.suite.DraftStore;
import io.signalbox.protocol.suite.EvaluationStore;
import io.signalbox.protocol.suite.TrialCounts;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a definition of an agent or a crew may become live. The catalog asks in the
 * transaction that stores the definition, so no route can change it without being checked.
 */
public record PublicationGate(Connection connection, DraftStore.Key key) {
  private static final String LATEST =
      """
      select e.id from evaluation e join suite s
        on (s.tenant, s.name, s.revision) = (e.tenant, e.suite, e.suite_revision)
      where e.tenant = ? and e.suite = ? and e.status = 'completed'
        and cast(e.settings as jsonb) @> cast(? as jsonb) and cast(e.settings ->> 'repeats' as integer) >= ?
      order by e.started_at desc limit 1
      """;

  /**
   * Returns the refusal if the stored form of a definition has not passed a suite that is required.
   */
  public Optional<CatalogReply> check(JsonNode stored) throws SQLException {
    return findObstacle(DefinitionDraft.digestOf(stored))
        .map(
            it ->
                new CatalogReply.Refused(
                    new Refusal.Conflict(it).withCode(ErrorCode.SUITE_NOT_PASSED)));
  }

  Optional<DraftStore.Requirement> findRequirement() throws SQLException {
    return Sql.query(
            connection,
            "select suite, min_pass_rate, min_repeats from required_suite where tenant = ? and kind = ? and name = ?",
            row -> new DraftStore.Requirement(row.getString(1), row.getDouble(2), row.getInt(3)),
            key.tenant(),
            key.kind(),
            key.name())
        .stream()
        .findFirst();
  }

  /**
   * Only the latest evaluation counts that ran all current cases with the definition's own models.
   */
  Optional<String> findObstacle(String digest) throws SQLException {
    Optional<DraftStore.Requirement> found = findRequirement();
    if (found.isEmpty()) {
      return Optional.empty();
    }
    DraftStore.Requirement required = found.get();
    String rule =
        "The %s '%s' must pass the suite '%s' before a change becomes live."
            .formatted(key.kind(), key.name(), required.suite());
    ObjectNode settings = Json.object().put("model", "live").put("hasAllCases", true);
    settings
        .putObject("subject")
        .put("kind", key.kind())
        .put("name", key.name())
        .put("digest", digest);
    List<String> latest =
        Sql.query(
            connection,
            LATEST,
            row -> row.getString(1),
            key.tenant(),
            required.suite(),
            settings.toString(),
            required.minRepeats());
    if (latest.isEmpty()) {
      return Optional.of(
          "%s This definition has no completed evaluation of all current cases with its own model%s. Evaluate it as a draft, and then publish it."
              .formatted(
                  rule,
                  required.minRepeats() > 1
                      ? " and at least " + required.minRepeats() + " repeats"
                      : ""));
    }
    TrialCounts counts = TrialCounts.NONE;
    for (EvaluationStore.Tally it : TrialQueries.tally(connection, latest.getFirst())) {
      counts = counts.plus(it.status(), it.trials());
    }
    return counts
        .findShortfall(required.minPassRate())
        .map(it -> "%s Its latest evaluation is %s. %s".formatted(rule, latest.getFirst(), it));
  }
}
