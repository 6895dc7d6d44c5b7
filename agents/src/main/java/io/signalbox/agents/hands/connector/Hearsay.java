package io.signalbox.agents.hands.connector;

import io.signalbox.agents.hands.kit.Done;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.LegacyErrorPhrases;
import io.signalbox.protocol.run.Outcome;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Sanitizes the outcome that a connector reports. Only the result or error of the call is accepted,
 * and nothing about budgets, limits or other runs. Any holder of the connector's certificate can
 * report arbitrary data, which must not break a run.
 */
final class Hearsay {
  private static final Set<String> KINDS =
      Set.of(
          "communication",
          "timeout",
          "authentication",
          "authorization",
          "validation",
          "configuration",
          "runtime");

  /** The codes that a connector may report. The gateway's own decisions are not among them. */
  private static final Set<ErrorCode> CONNECTOR_CODES =
      Set.of(
          ErrorCode.ARGUMENTS_INVALID,
          ErrorCode.CIRCUIT_OPEN,
          ErrorCode.CONFIGURATION_INVALID,
          ErrorCode.DATASOURCE_UNAVAILABLE,
          ErrorCode.EGRESS_DENIED,
          ErrorCode.OVERLOADED,
          ErrorCode.PROCESS_FAILED,
          ErrorCode.RESULT_INVALID,
          ErrorCode.SECRET_INVALID,
          ErrorCode.SECRET_MISSING,
          ErrorCode.SERVICE_UNREACHABLE,
          ErrorCode.TOOL_CHANGED,
          ErrorCode.TOOL_NOT_FOUND);

  private static final Duration LONGEST = Duration.ofDays(1);
  private static final int WORDS = 4_000;

  private Hearsay() {}

  static Outcome believed(Outcome said) {
    return switch (said) {
      case Outcome.Succeeded done when done.result() != null ->
          new Outcome.Succeeded(done.result(), Done.ONE_CALL, done.note().map(Hearsay::cut));
      case Outcome.Succeeded _ -> new Outcome.Unknown("The connector returned no result.");
      case Outcome.Failed no -> believed(no);
      case Outcome.Unknown unknown ->
          new Outcome.Unknown(
                  cut(unknown.detail()), unknown.answer().map(Hearsay::believed), unknown.repeats())
              .withCode(
                  acceptedCode(unknown.code(), 0, unknown.detail())
                      .orElse(ErrorCode.OUTCOME_UNKNOWN));
      case Outcome.Absent absent -> absent;
    };
  }

  private static Outcome.Failed believed(Outcome.Failed no) {
    Outcome.Failed failure =
        new Outcome.Failed(
            no.kind() != null && KINDS.contains(no.kind()) ? no.kind() : "runtime",
            no.status() >= 300 && no.status() < 600 ? no.status() : 502,
            cut(no.detail()),
            no.retryAfter().flatMap(Hearsay::bearable));
    return acceptedCode(no.code(), no.status(), no.detail()).map(failure::withCode).orElse(failure);
  }

  private static Optional<ErrorCode> acceptedCode(
      Optional<String> code, int status, String detail) {
    return LegacyErrorPhrases.resolve(code, status, cut(detail)).filter(CONNECTOR_CODES::contains);
  }

  private static Optional<Duration> bearable(Duration pause) {
    return pause.isNegative()
        ? Optional.empty()
        : Optional.of(pause.compareTo(LONGEST) < 0 ? pause : LONGEST);
  }

  private static String cut(String detail) {
    String told = Objects.requireNonNullElse(detail, "The connector gave no reason.");
    return told.length() <= WORDS ? told : told.substring(0, WORDS) + "...";
  }
}
