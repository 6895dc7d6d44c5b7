package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.LegacyErrorPhrases;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.quota.Limited;
import io.signalbox.protocol.seal.Content;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** What became of a call to the outside. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "outcome")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "succeeded", value = Outcome.Succeeded.class),
  @JsonSubTypes.Type(name = "failed", value = Outcome.Failed.class),
  @JsonSubTypes.Type(name = "unknown", value = Outcome.Unknown.class),
  @JsonSubTypes.Type(name = "absent", value = Outcome.Absent.class),
})
public sealed interface Outcome extends Sent {
  /** The same with all that is said about it, but not its result, put into other words. */
  default Outcome inWords(UnaryOperator<String> change) {
    return switch (this) {
      case Succeeded it -> new Succeeded(it.result(), it.usage(), it.note().map(change));
      case Failed it -> it.inWords(change);
      case Unknown it ->
          new Unknown(
              change.apply(it.detail()),
              it.answer().map(a -> a.inWords(change)),
              it.repeats(),
              it.code());
      case Absent it -> it;
    };
  }

  /**
   * It happened, with this result; for a probe: our marker was found.
   *
   * @param note what the history should tell of it besides
   */
  record Succeeded(JsonNode result, Usage usage, @Content.Inside Optional<String> note)
      implements Outcome {
    @JsonCreator
    public Succeeded {}

    /** One of which there is nothing else to tell. */
    public Succeeded(JsonNode result, Usage usage) {
      this(result, usage, Optional.empty());
    }
  }

  /**
   * It certainly did not happen, or was refused by the other side.
   *
   * @param status the HTTP status that fits, such as 404 or 503
   * @param kind a standard error kind of the DSL: communication, timeout, authentication,
   *     authorization, validation, runtime
   * @param retryAfter what the other side asked for, if it did
   * @param error the error a child run ended with, which becomes the task's
   * @param limited the limit that the call met, if that is why
   */
  record Failed(
      String kind,
      int status,
      @Content String detail,
      Optional<Duration> retryAfter,
      Optional<WorkflowError> error,
      Optional<Limited> limited,
      Optional<String> code)
      implements Outcome {
    @JsonCreator
    public Failed {}

    /**
     * Creates a failure with the code of its limit or its error, or else the general code of its
     * kind.
     */
    public Failed(
        String kind,
        int status,
        String detail,
        Optional<Duration> retryAfter,
        Optional<WorkflowError> error,
        Optional<Limited> limited) {
      this(
          kind,
          status,
          detail,
          retryAfter,
          error,
          limited,
          impliedCode(kind, status, error, limited).asField());
    }

    /** A failure that no limit is the reason of. */
    public Failed(
        String kind,
        int status,
        String detail,
        Optional<Duration> retryAfter,
        Optional<WorkflowError> error) {
      this(kind, status, detail, retryAfter, error, Optional.empty());
    }

    /** A failure that is no workflow error of somebody else's. */
    public Failed(String kind, int status, String detail, Optional<Duration> retryAfter) {
      this(kind, status, detail, retryAfter, Optional.empty(), Optional.empty());
    }

    @Override
    public Failed inWords(UnaryOperator<String> change) {
      return new Failed(kind, status, change.apply(detail), retryAfter, error, limited, code);
    }

    /** Returns a copy with a more specific code. */
    public Failed withCode(ErrorCode specific) {
      return new Failed(kind, status, detail, retryAfter, error, limited, specific.asField());
    }

    /**
     * Returns the code, or derives one if the failure predates codes or has a code of a newer
     * version.
     */
    public ErrorCode errorCode() {
      return LegacyErrorPhrases.resolve(code, status, detail)
          .orElseGet(() -> impliedCode(kind, status, error, limited));
    }

    private static ErrorCode impliedCode(
        String kind, int status, Optional<WorkflowError> error, Optional<Limited> limited) {
      return limited
          .map(it -> ErrorCode.forRule(it.rule()))
          .or(() -> error.map(WorkflowError::errorCode))
          .orElseGet(() -> ErrorCode.forKind(kind, status));
    }
  }

  /**
   * Sent, but nobody knows whether it took effect, or what it gave.
   *
   * @param answer what the other side said all the same, as the error that it would be of a read
   * @param repeats whether it would say the same again, so that only a look or a person can tell
   */
  record Unknown(
      @Content String detail,
      Optional<Failed> answer,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean repeats,
      Optional<String> code)
      implements Outcome {
    @JsonCreator
    public Unknown {}

    /** Creates an unknown outcome with the general code. */
    public Unknown(String detail, Optional<Failed> answer, boolean repeats) {
      this(detail, answer, repeats, ErrorCode.OUTCOME_UNKNOWN.asField());
    }

    /** One of which the other side said nothing. */
    public Unknown(String detail) {
      this(detail, Optional.empty(), false);
    }

    /** Returns a copy with a more specific code. */
    public Unknown withCode(ErrorCode specific) {
      return new Unknown(detail, answer, repeats, specific.asField());
    }

    /**
     * Returns the code, or derives one if the outcome predates codes or has a code of a newer
     * version.
     */
    public ErrorCode errorCode() {
      return LegacyErrorPhrases.resolveUnknownOutcome(code, detail);
    }
  }

  /**
   * Nothing is there, so it is safe to send it again under the same key: a probe did not find our
   * marker, or the lease was over before the call was sent.
   */
  record Absent() implements Outcome {}
}
