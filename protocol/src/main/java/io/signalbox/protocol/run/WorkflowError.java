package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.LegacyErrorPhrases;
import io.signalbox.protocol.encryption.ErasableContent;
import java.time.Duration;
import java.util.Optional;

/**
 * An error as the DSL defines it: problem details with the JSON pointer of the failing task.
 *
 * @param instance the JSON pointer of the task that failed
 * @param retryAfter the suggested delay before a retry, if any
 * @param rule the rule that refused the call, if any
 */
public record WorkflowError(
    String type,
    int status,
    @ErasableContent String title,
    @ErasableContent.Elements Optional<String> detail,
    String instance,
    Optional<Duration> retryAfter,
    Optional<String> rule,
    Optional<String> code) {
  @JsonCreator
  public WorkflowError {}

  /** Creates an error without a retry delay or rule. */
  public WorkflowError(
      String type, int status, String title, Optional<String> detail, String instance) {
    this(
        type,
        status,
        title,
        detail,
        instance,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns a copy with the given retry delay. */
  public WorkflowError withRetryAfter(Optional<Duration> delay) {
    return new WorkflowError(type, status, title, detail, instance, delay, rule, code);
  }

  /** The title of a budget's refusal, whose type is that of a communication error. */
  private static final String BUDGET_TITLE = "Budget exceeded";

  /** The title of other communication errors. Stored budget refusals may have it too. */
  public static final String COMMUNICATION_TITLE = "Communication error";

  /**
   * The title of a failure of a model or a remote agent that has the type of a validation error.
   */
  private static final String UPSTREAM_TITLE = "Upstream error";

  private static final String VALIDATION_TITLE = "Validation error";

  /**
   * Returns a copy with a more specific code, and a title of its own if the type's would mislead.
   */
  public WorkflowError withCode(ErrorCode specific) {
    boolean isBudget = specific == ErrorCode.BUDGET_EXCEEDED && title.equals(COMMUNICATION_TITLE);
    boolean isUpstream = specific == ErrorCode.MODEL_FAILED && title.equals(VALIDATION_TITLE);
    String newTitle = isBudget ? BUDGET_TITLE : isUpstream ? UPSTREAM_TITLE : title;
    return new WorkflowError(
        type, status, newTitle, detail, instance, retryAfter, rule, specific.asField());
  }

  /** Returns the title that errors with this title had in earlier versions. */
  public static String formerTitle(String title) {
    return switch (title) {
      case BUDGET_TITLE -> COMMUNICATION_TITLE;
      case UPSTREAM_TITLE -> VALIDATION_TITLE;
      default -> title;
    };
  }

  /**
   * Returns the code, or derives one if the error predates codes or has a code of a newer version.
   */
  public ErrorCode errorCode() {
    return code.flatMap(ErrorCode::parse)
        .or(() -> rule.map(ErrorCode::forRule))
        .or(() -> LegacyErrorPhrases.resolve(code, status, detail.orElse("")))
        .orElseGet(() -> ErrorCode.forKind(type.substring(type.lastIndexOf('/') + 1), status));
  }

  private static final String TYPE_PREFIX = "https://serverlessworkflow.io/spec/1.0.0/errors/";

  /** Returns a copy that names the refusing rule. */
  public WorkflowError withRule(String refusingRule) {
    Optional<String> refusedBy = Optional.of(refusingRule);
    var ruleCode = ErrorCode.forRule(refusingRule).asField();
    return new WorkflowError(
        type, status, title, detail, instance, retryAfter, refusedBy, ruleCode);
  }

  /**
   * Creates an error of one of the standard types of the Serverless Workflow DSL, with the general
   * error code for that type and status.
   *
   * @param kind the last segment of the type URI, such as {@code communication}, {@code timeout} or
   *     {@code expression}
   * @param title a short, stable summary, which workflows may filter on
   * @param instance the JSON pointer of the task that failed
   */
  public static WorkflowError standard(
      String kind, int status, String title, String detail, String instance) {
    return new WorkflowError(TYPE_PREFIX + kind, status, title, Optional.of(detail), instance)
        .withCode(ErrorCode.forKind(kind, status));
  }
}
