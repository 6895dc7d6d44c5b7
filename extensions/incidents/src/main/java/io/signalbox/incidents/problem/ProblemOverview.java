package io.signalbox.incidents.problem;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.runs.RunCredentialMask;
import io.signalbox.incidents.diagnosis.DiagnosisQuery;
import io.signalbox.protocol.RunId;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.text.credential.CredentialMasker;
import java.sql.SQLException;
import java.time.Instant;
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
        problem.hasError() ? findError(query, keys, problem) : Optional.empty(),
        query.figures(problem, now),
        query.notice(problem));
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
