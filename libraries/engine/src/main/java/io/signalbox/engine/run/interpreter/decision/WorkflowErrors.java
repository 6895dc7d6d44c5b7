package io.signalbox.engine.run.interpreter.decision;

import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.jq.ExpressionException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;

/** Converts failed calls and exceptions to the errors that a workflow can catch. */
public final class WorkflowErrors {
  private WorkflowErrors() {}

  public static WorkflowError runtime(String detail, String task) {
    return WorkflowError.standard("runtime", 500, "Runtime error", detail, task);
  }

  /** Returns the error that the failure carries, or else the standard error of its kind. */
  public static WorkflowError of(TaskExecution failed, Outcome.Failed failure) {
    return failure
        .error()
        .map(it -> relocateError(it, failed.task()))
        .orElseGet(() -> standard(failed, failure));
  }

  /**
   * Returns the error of a call that may have taken effect. It has the type and the status of the
   * service's response, and its detail says that the outcome is unknown. Only an MCP server's own
   * error keeps its text, because that is meant for the caller.
   */
  public static WorkflowError of(TaskExecution execution, Outcome.Unknown unknown) {
    return unknown
        .answer()
        .map(it -> it.response().isPresent() ? it : it.mapMessages(_ -> unknown.detail()))
        .map(it -> standard(execution, it))
        .orElseGet(() -> runtime(unknown.detail(), execution.task()).withCode(unknown.errorCode()));
  }

  public static WorkflowError standard(TaskExecution execution, Outcome.Failed failure) {
    String kind = failure.kind();
    WorkflowError error =
        WorkflowError.standard(
            kind, failure.status(), title(kind), failure.detail(), execution.task());
    return failure
        .limited()
        .map(limit -> error.withRule(limit.rule()).withRetryAfter(failure.retryAfter()))
        .orElse(failure.status() == 429 ? error.withRetryAfter(failure.retryAfter()) : error)
        .withCode(failure.errorCode());
  }

  private static String title(String kind) {
    return Character.toUpperCase(kind.charAt(0)) + kind.substring(1) + " error";
  }

  public static WorkflowError of(RuntimeException e, String task) {
    String detail = e.getMessage() == null ? e.toString() : e.getMessage();
    return switch (e) {
      case ExpressionException _ ->
          WorkflowError.standard("expression", 400, "Expression error", detail, task);
      case SecretBindings.MissingSecretException _ ->
          WorkflowError.standard("authorization", 403, "Authorization error", detail, task)
              .withCode(ErrorCode.SECRET_MISSING);
      default ->
          WorkflowError.standard("validation", 400, "Validation error", detail, task)
              .withCode(
                  e instanceof OutputSchemaException
                      ? ErrorCode.RESULT_INVALID
                      : ErrorCode.VALIDATION_FAILED);
    };
  }

  /** Returns another run's error as the error of a task in this run. */
  private static WorkflowError relocateError(WorkflowError error, String task) {
    return new WorkflowError(
        error.type(),
        error.status(),
        error.title(),
        error.detail(),
        task,
        error.retryAfter(),
        error.rule(),
        error.code());
  }
}
