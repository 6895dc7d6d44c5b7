package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.LegacyErrorPhrases;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.encryption.ErasableContent;
import io.signalbox.protocol.quota.LimitExceeded;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The outcome of an external call. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "outcome")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "succeeded", value = Outcome.Succeeded.class),
  @JsonSubTypes.Type(name = "failed", value = Outcome.Failed.class),
  @JsonSubTypes.Type(name = "unknown", value = Outcome.Unknown.class),
  @JsonSubTypes.Type(name = "absent", value = Outcome.Absent.class),
})
public sealed interface Outcome extends Sent {
  /** Returns the {@link RunView#edits} of the child run or the agent that did the call's work. */
  default List<String> edits() {
    return List.of();
  }

  /** Returns a copy with these edits, if the outcome can have any. */
  default Outcome withEdits(List<String> approvals) {
    return switch (this) {
      case Succeeded it ->
          new Succeeded(it.result(), it.usage(), it.note(), it.readOnly(), approvals);
      case Failed it ->
          new Failed(
              it.kind(),
              it.status(),
              it.detail(),
              it.retryAfter(),
              it.error(),
              it.limited(),
              it.code(),
              it.continuable(),
              it.usage(),
              it.response(),
              approvals);
      case Unknown _, Absent _ -> this;
    };
  }

  /**
   * Returns a copy whose notes and error details are transformed. The result is left unchanged, and
   * an error response is left out because it repeats the details.
   */
  default Outcome mapMessages(UnaryOperator<String> mapper) {
    return switch (this) {
      case Succeeded it ->
          new Succeeded(it.result(), it.usage(), it.note().map(mapper), it.readOnly(), it.edits());
      case Failed it -> it.mapMessages(mapper);
      case Unknown it -> {
        String detail = mapper.apply(it.detail());
        var answer = it.answer().map(a -> a.mapMessages(mapper));
        yield new Unknown(detail, answer, it.repeats(), it.code());
      }
      case Absent it -> it;
    };
  }

  /** Returns the whole response in which an MCP server reported a failure. */
  default Optional<JsonNode> errorResponse() {
    return switch (this) {
      case Failed it -> it.response();
      case Unknown it -> it.answer().flatMap(Failed::response);
      case Succeeded _, Absent _ -> Optional.empty();
    };
  }

  /** Returns a copy with this error response, if the outcome can have one. */
  default Outcome withErrorResponse(Optional<JsonNode> response) {
    if (!(this instanceof Unknown it)) {
      return this;
    }
    var answer = it.answer().map(a -> a.withErrorResponse(response));
    return new Unknown(it.detail(), answer, it.repeats(), it.code());
  }

  /**
   * The call took effect with this result. For a probe, the marker was found.
   *
   * @param note an additional note for the history
   * @param readOnly whether the executor found that the operation only reads; release 0.6 ignores
   *     it
   */
  record Succeeded(
      JsonNode result,
      Usage usage,
      @ErasableContent.Elements Optional<String> note,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean readOnly,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> edits)
      implements Outcome {
    @JsonCreator
    public Succeeded {
      edits = List.copyOf(Objects.requireNonNullElse(edits, List.of()));
    }

    public Succeeded(JsonNode result, Usage usage, Optional<String> note, boolean readOnly) {
      this(result, usage, note, readOnly, List.of());
    }

    public Succeeded(JsonNode result, Usage usage, Optional<String> note) {
      this(result, usage, note, false);
    }

    /** Creates a success without a note. */
    public Succeeded(JsonNode result, Usage usage) {
      this(result, usage, Optional.empty());
    }

    public Succeeded withResult(JsonNode other) {
      return new Succeeded(other, usage, note, readOnly, edits);
    }
  }

  /**
   * The call certainly did not take effect, or the remote side refused it.
   *
   * @param status the matching HTTP status, such as 404 or 503
   * @param kind a standard error kind of the DSL: communication, timeout, authentication,
   *     authorization, validation or runtime
   * @param retryAfter the delay that the remote side requested, if any
   * @param error the error of a child run, which becomes the task's error
   * @param limited the limit that stopped the call, if any
   * @param continuable whether the failed child run holds the work of agents, so that every retry
   *     continues it
   * @param usage what an agent's model calls had consumed before its message failed
   * @param response an MCP server's {@code result} or {@code error}, in a field of that name
   */
  record Failed(
      String kind,
      int status,
      @ErasableContent String detail,
      Optional<Duration> retryAfter,
      Optional<WorkflowError> error,
      Optional<LimitExceeded> limited,
      Optional<String> code,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean continuable,
      Optional<Usage> usage,
      Optional<JsonNode> response,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> edits)
      implements Outcome {
    @JsonCreator
    public Failed {
      edits = List.copyOf(Objects.requireNonNullElse(edits, List.of()));
    }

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
        Optional<LimitExceeded> limited) {
      this(
          kind,
          status,
          detail,
          retryAfter,
          error,
          limited,
          impliedCode(kind, status, error, limited).asField(),
          false,
          Optional.empty(),
          Optional.empty(),
          List.of());
    }

    /** Creates a failure that no limit caused. */
    public Failed(
        String kind,
        int status,
        String detail,
        Optional<Duration> retryAfter,
        Optional<WorkflowError> error) {
      this(kind, status, detail, retryAfter, error, Optional.empty());
    }

    /** Creates a failure that does not carry another run's workflow error. */
    public Failed(String kind, int status, String detail, Optional<Duration> retryAfter) {
      this(kind, status, detail, retryAfter, Optional.empty(), Optional.empty());
    }

    @Override
    public Failed mapMessages(UnaryOperator<String> mapper) {
      return new Failed(
          kind,
          status,
          mapper.apply(detail),
          retryAfter,
          error,
          limited,
          code,
          continuable,
          usage,
          Optional.empty(),
          edits);
    }

    @Override
    public Failed withErrorResponse(Optional<JsonNode> whole) {
      return new Failed(
          kind, status, detail, retryAfter, error, limited, code, continuable, usage, whole, edits);
    }

    /**
     * Returns whether a rule refused this very call, so that it never began. A guardrail may
     * instead have refused its answer.
     */
    public boolean wasRefused() {
      return kind.equals("authorization")
          && error
              .flatMap(WorkflowError::rule)
              .filter(it -> !it.startsWith("guardrail"))
              .isPresent();
    }

    /** Returns a copy that every retry continues. */
    public Failed asContinuable() {
      return new Failed(
          kind, status, detail, retryAfter, error, limited, code, true, usage, response, edits);
    }

    /** Returns a copy that reports what was consumed before the failure. */
    public Failed withUsage(Usage consumed) {
      Optional<Usage> billed = Optional.of(consumed);
      return new Failed(
          kind,
          status,
          detail,
          retryAfter,
          error,
          limited,
          code,
          continuable,
          billed,
          response,
          edits);
    }

    /** Returns a copy with a more specific code. */
    public Failed withCode(ErrorCode specific) {
      var newCode = specific.asField();
      return new Failed(
          kind,
          status,
          detail,
          retryAfter,
          error,
          limited,
          newCode,
          continuable,
          usage,
          response,
          edits);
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
        String kind, int status, Optional<WorkflowError> error, Optional<LimitExceeded> limited) {
      return limited
          .map(it -> ErrorCode.forRule(it.rule()))
          .or(() -> error.map(WorkflowError::errorCode))
          .orElseGet(() -> ErrorCode.forKind(kind, status));
    }
  }

  /**
   * The call was sent, but its effect or its result is unknown.
   *
   * @param answer the remote side's response, if any, as the failure that it would be for a read
   * @param repeats whether a resend would get the same response, so that only a probe or a person
   *     can resolve it
   */
  record Unknown(
      @ErasableContent String detail,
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

    /** Creates an unknown outcome without a response. */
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
   * The call left no trace, so it is safe to send it again under the same key. Either a probe did
   * not find the marker, or the lease expired before the call was sent.
   */
  record Absent() implements Outcome {}

  /** Returns whether the gateway itself refused the call, because of a rule or a limit. */
  default boolean wasRefusedByGateway() {
    return this instanceof Failed it
        && (it.limited().isPresent() || it.error().flatMap(WorkflowError::rule).isPresent());
  }
}
