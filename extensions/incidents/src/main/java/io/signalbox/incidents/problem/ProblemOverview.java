package io.signalbox.incidents.problem;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.runs.RunCredentialMask;
import io.signalbox.incidents.diagnosis.DiagnosisQuery;
import io.signalbox.incidents.diagnosis.Trouble;
import io.signalbox.protocol.RunId;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.text.credential.CredentialMasker;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What helps a reader to choose among problems: the error, the trend, the customers and the
 * recipients of the notice. The error is read from a run each time, so it is erased with that run.
 */
record ProblemOverview(
    Optional<RunError> error,
    @JsonUnwrapped ProblemQuery.Figures figures,
    @JsonUnwrapped ProblemQuery.Notice notice) {
  private static final int MAX_ERROR_LENGTH = 300;

  /** The text of an error, and the run that had it. */
  record RunError(String run, String text) {}

  /** Reads the overview. Its error must be {@linkplain #masked masked} before it is shown. */
  static ProblemOverview read(
      ProblemQuery query, ContentKeyStore keys, Problem problem, Instant now) throws SQLException {
    return new ProblemOverview(
        problem.hasError() ? findError(query, keys, problem) : findApprovers(query, problem),
        query.figures(problem, now),
        query.notice(problem));
  }

  /** Names the approvers who are too few, because a misspelt role is the usual cause. */
  private static Optional<RunError> findApprovers(ProblemQuery query, Problem problem)
      throws SQLException {
    if (!problem.reason().equals(Trouble.Reason.NO_APPROVER)) {
      return Optional.empty();
    }
    for (ProblemQuery.Example it : query.findExamples(problem)) {
      List<String> asked =
          Sql.query(
              query.connection(),
              "select distinct unnest(asked) as name from approval_view where (tenant, run) = (?, ?) and status = 'open' order by name",
              row -> row.getString("name"),
              query.caller().tenant(),
              it.run());
      if (!asked.isEmpty()) {
        String text = "Too few people can decide for %s.".formatted(String.join(", ", asked));
        return Optional.of(new RunError(it.run(), text));
      }
    }
    return Optional.empty();
  }

  private static Optional<RunError> findError(
      ProblemQuery query, ContentKeyStore keys, Problem problem) throws SQLException {
    DiagnosisQuery diagnoses = new DiagnosisQuery(query.connection(), keys);
    for (ProblemQuery.Example it : query.findExamples(problem)) {
      try {
        RunId run = new RunId(query.caller().tenant(), it.run());
        Optional<String> text = diagnoses.findError(run, problem.reason().code(), it.at());
        if (text.isPresent()) {
          return Optional.of(new RunError(it.run(), text.get()));
        }
      } catch (RuntimeException _) {
        // The run's own page reports a history that is too long or damaged.
      }
    }
    return Optional.empty();
  }

  /** Hides credentials before it shortens the error, so that no part of one remains. */
  ProblemOverview masked(Function<String, RunCredentialMask> maskOfRun) {
    return new ProblemOverview(error.flatMap(it -> mask(it, maskOfRun)), figures, notice);
  }

  private static Optional<RunError> mask(
      RunError error, Function<String, RunCredentialMask> maskOfRun) {
    try {
      String text = maskOfRun.apply(error.run()).apply(TextNode.valueOf(error.text())).asText();
      return Optional.of(
          new RunError(error.run(), CredentialMasker.excerpt(text, MAX_ERROR_LENGTH)));
    } catch (RuntimeException _) {
      // Problems are needed most while a node is down, so only the error is left out.
      return Optional.empty();
    }
  }
}
