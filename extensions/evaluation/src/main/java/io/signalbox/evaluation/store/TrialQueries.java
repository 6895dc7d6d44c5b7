package io.signalbox.evaluation.store;

import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.erasure.CaseContentCodec;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads and counts the rows of the table {@code evaluation_trial}. */
final class TrialQueries {
  private TrialQueries() {}

  static List<EvaluationStore.Tally> tally(Connection connection, String id) throws SQLException {
    return Sql.query(
        connection,
        "select case_name, status, count(*) as trials, sum(cost_micros) as cost,"
            + " case when status = 'skipped' then detail end as skip_reason"
            + " from evaluation_trial where evaluation = ? group by 1, 2, 5 order by 1, 5",
        row ->
            new EvaluationStore.Tally(
                row.getString("case_name"),
                status(row.getString("status")),
                row.getInt("trials"),
                row.getLong("cost"),
                Sql.optionalText(row, "skip_reason")),
        id);
  }

  private static Trial.Status status(String text) {
    return Trial.Status.valueOf(text.toUpperCase(Locale.ROOT));
  }

  static Trial readTrial(ResultSet row, ContentKeyStore keys) throws SQLException {
    CaseContentCodec codec =
        new CaseContentCodec(
            keys.unwrap(
                String.valueOf(row.getString("master")),
                Optional.ofNullable(row.getBytes("wrapped"))));
    Optional<Instant> end = Sql.optionalInstant(row, "ended_at");
    return new Trial(
        row.getInt("number"),
        row.getString("case_id"),
        row.getString("case_name"),
        row.getInt("repeat"),
        row.getInt("attempt"),
        new Trial.Result(
            status(row.getString("status")),
            Sql.optionalText(row, "detail"),
            row.getLong("cost_micros"),
            Optional.ofNullable(row.getBytes("result")).flatMap(codec::decode)),
        Sql.optionalInstant(row, "started_at")
            .flatMap(start -> end.map(it -> Duration.between(start, it))));
  }

  static List<Integer> listNumbers(Connection connection, String id, Trial.Status status)
      throws SQLException {
    return Sql.query(
        connection,
        "select number from evaluation_trial where evaluation = ? and status = ? order by number",
        row -> row.getInt("number"),
        id,
        status.text());
  }
}
