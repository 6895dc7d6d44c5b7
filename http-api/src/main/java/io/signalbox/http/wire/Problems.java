package io.signalbox.http.wire;

import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.Refusing;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.IllegalUriException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts any refusal or failure to a problem, without exposing internal details. */
public final class Problems {
  private static final Logger LOG = LoggerFactory.getLogger(Problems.class);
  private static final Duration SOON = Duration.ofSeconds(2);

  private Problems() {}

  public static Problem of(Refusal refusal) {
    Problem problem = withGeneralCode(refusal);
    return refusal.code().flatMap(ErrorCode::parse).map(problem::withCode).orElse(problem);
  }

  private static Problem withGeneralCode(Refusal refusal) {
    return switch (refusal) {
      case Refusal.NotFound it -> Problem.notFound(it.detail());
      case Refusal.Conflict it when it.faults().isEmpty() -> Problem.conflict(it.detail());
      case Refusal.Conflict it ->
          Problem.conflict(it.detail()).with("errors", Json.tree(it.faults()));
      case Refusal.NotAllowed it ->
          Problem.of(403, "not-allowed", "Not permitted", it.detail())
              .with("rule", TextNode.valueOf(it.rule()));
      case Refusal.Invalid it -> Problem.invalid(it.detail(), it.faults());
      case Refusal.TooBusy it -> Problem.notReady(it.detail(), it.retryAfter());
    };
  }

  public static Problem of(Throwable failure) {
    return switch (failure) {
      case CompletionException wrapped when wrapped.getCause() != null -> of(wrapped.getCause());
      case Problem problem -> problem;
      case Refusing no -> of(no.refusal());
      case EntityStreamException _ -> Problem.malformed("The body ended before it was complete.");
      case IllegalUriException uri ->
          Problem.malformed("The request target is invalid: " + uri.info());
      case TimeoutException _ ->
          Problem.notReady("The request timed out and may or may not have taken effect.", SOON)
              .withCode(ErrorCode.REQUEST_TIMEOUT);
      default -> {
        LOG.error("A request failed unexpectedly.", failure);
        yield Problem.of(
            500,
            "internal",
            "Internal error",
            "The gateway failed unexpectedly. Its log has the cause.");
      }
    };
  }
}
