package io.signalbox.http.core;

import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.IllegalUriException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts any refusal or failure to a problem, without exposing internal details. */
public final class ProblemMapper {
  private static final Logger LOG = LoggerFactory.getLogger(ProblemMapper.class);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

  private ProblemMapper() {}

  public static ProblemException toProblem(Refusal refusal) {
    ProblemException problem = withGeneralCode(refusal);
    return refusal.code().flatMap(ErrorCode::parse).map(problem::withCode).orElse(problem);
  }

  private static ProblemException withGeneralCode(Refusal refusal) {
    return switch (refusal) {
      case Refusal.NotFound it -> ProblemException.notFound(it.detail());
      case Refusal.Conflict it when it.code().equals(ErrorCode.PRECONDITION_FAILED.asField()) ->
          ProblemException.of(412, "precondition-failed", it.detail());
      case Refusal.Conflict it when it.faults().isEmpty() -> ProblemException.conflict(it.detail());
      case Refusal.Conflict it ->
          ProblemException.conflict(it.detail()).withMember("errors", Json.tree(it.faults()));
      case Refusal.NotAllowed it when ErrorCode.forRule(it.rule()) == ErrorCode.BUDGET_EXCEEDED ->
          ProblemException.of(429, "limited", it.detail())
              .withMember("rule", TextNode.valueOf(it.rule()));
      case Refusal.NotAllowed it ->
          ProblemException.of(403, "not-allowed", it.detail())
              .withMember("rule", TextNode.valueOf(it.rule()));
      case Refusal.Invalid it -> ProblemException.invalid(it.detail(), it.faults());
      // Entities keep retrying this refusal, but a client would retry in vain until the repair.
      case Refusal.TooBusy it when it.code().equals(ErrorCode.ENTITY_UNREADABLE.asField()) ->
          ProblemException.conflict(it.detail());
      case Refusal.TooBusy it -> ProblemException.notReady(it.detail(), it.retryAfter());
    };
  }

  /** These states mean no connection, no login, no writes, no resources, or a shutdown. */
  private static boolean isOutage(SQLException failure) {
    return failure instanceof SQLTransientConnectionException
        || String.valueOf(failure.getSQLState()).matches("(08|28|53)...|57P..|25006");
  }

  public static ProblemException toProblem(Throwable failure) {
    return switch (failure) {
      case CompletionException wrapped when wrapped.getCause() != null ->
          toProblem(wrapped.getCause());
      case ProblemException problem -> problem;
      case RefusalException refused -> toProblem(refused.refusal());
      case EntityStreamException _ ->
          ProblemException.malformed("The body ended before it was complete.");
      case IllegalUriException uri ->
          ProblemException.malformed("The request target is invalid: " + uri.info());
      case SQLException it when isOutage(it) ->
          ProblemException.notReady(
                  "The database is unreachable or does not accept writes. Retry later.",
                  RETRY_AFTER)
              .withCode(ErrorCode.DATABASE_UNAVAILABLE);
      case TimeoutException _ ->
          ProblemException.notReady(
                  "The request timed out and may or may not have taken effect.", RETRY_AFTER)
              .withCode(ErrorCode.REQUEST_TIMEOUT);
      default -> {
        LOG.error("A request failed unexpectedly.", failure);
        yield ProblemException.of(
            500, "internal", "The gateway failed unexpectedly. Its log has the cause.");
      }
    };
  }
}
