package io.signalbox.client;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A failed request or wait. Branch on the subclass or on {@link #code}, never on the message. */
public sealed class SignalboxException extends RuntimeException {
  /** An error as the gateway describes it. The code is absent if a proxy or a workflow made it. */
  public record Problem(
      int status,
      @Nullable String code,
      @Nullable String title,
      @Nullable String detail,
      List<FieldError> errors) {
    public Problem {
      errors = errors == null ? List.of() : List.copyOf(errors);
    }

    Problem(int status, @Nullable String code, String detail) {
      this(status, code, null, detail, List.of());
    }
  }

  /** A mistake in a request, with the JSON pointer of its field. */
  public record FieldError(String pointer, String message) {}

  private final transient Problem problem;

  SignalboxException(Problem problem) {
    super(describe(problem));
    this.problem = problem;
  }

  private static String describe(Problem problem) {
    String title = Objects.requireNonNullElse(problem.title(), "Status " + problem.status());
    var text = new StringBuilder(Objects.requireNonNullElse(problem.detail(), title));
    for (FieldError error : problem.errors()) {
      text.append("\n  ").append(error.pointer()).append(": ").append(error.message());
    }
    return text.toString();
  }

  static SignalboxException of(Problem problem) {
    if ("job_ended".equals(problem.code())) {
      return new JobEndedException(problem);
    }
    return switch (problem.status()) {
      case 400, 413, 415, 422 -> new InvalidRequestException(problem);
      case 401, 403 -> new DeniedException(problem);
      case 404, 410 -> new NotFoundException(problem);
      case 409 -> new ConflictException(problem);
      case 429 -> new LimitException(problem);
      default -> new SignalboxException(problem);
    };
  }

  public Problem problem() {
    return problem;
  }

  /** Returns the stable code, such as {@code run_not_found}, or an empty string. */
  public String code() {
    return Objects.requireNonNullElse(problem.code(), "");
  }

  /** The request is malformed or invalid. */
  public static final class InvalidRequestException extends SignalboxException {
    InvalidRequestException(Problem problem) {
      super(problem);
    }
  }

  /** The key is invalid, or a permission or a policy forbids the request. */
  public static final class DeniedException extends SignalboxException {
    DeniedException(Problem problem) {
      super(problem);
    }
  }

  /**
   * A person or a rule has refused an action, so it did not run. The message is fit for a model.
   */
  public static final class ActionRejectedException extends SignalboxException {
    private final String detail;

    ActionRejectedException(Problem problem, String detail) {
      super(problem);
      this.detail = detail;
    }

    /** Returns the reason, which may have the approver's name and comment. */
    public String detail() {
      return detail;
    }
  }

  /** The resource does not exist, or the caller may not see it. */
  public static final class NotFoundException extends SignalboxException {
    NotFoundException(Problem problem) {
      super(problem);
    }
  }

  /** The current state does not allow the request. */
  public static sealed class ConflictException extends SignalboxException {
    ConflictException(Problem problem) {
      super(problem);
    }
  }

  /** The job has ended, as when a queue delivers a finished task again. */
  public static final class JobEndedException extends ConflictException {
    JobEndedException(Problem problem) {
      super(problem);
    }
  }

  /** A rate limit or a budget is exhausted for longer than the client retries. */
  public static final class LimitException extends SignalboxException {
    LimitException(Problem problem) {
      super(problem);
    }
  }

  /** The retries ended without an answer. The request may have taken effect. */
  public static final class UnavailableException extends SignalboxException {
    UnavailableException(Problem problem) {
      super(problem);
    }
  }

  /** A run or a turn has ended without the awaited result. */
  public static final class WorkFailedException extends SignalboxException {
    /** Whether this is the recorded outcome of a protected function's call. */
    final boolean isOfAction;

    WorkFailedException(Problem problem) {
      this(problem, false);
    }

    WorkFailedException(Problem problem, boolean isOfAction) {
      super(problem);
      this.isOfAction = isOfAction;
    }
  }

  /** A task has not ended yet. A worker continues it, and its result can be read later. */
  public static final class WaitingException extends SignalboxException {
    private final transient TaskHandle.State state;

    WaitingException(TaskHandle.State state) {
      super(
          new Problem(
              202,
              null,
              "The task \"%s\" is %s. For details, run: signalbox runs why %s"
                  .formatted(state.name(), state.status(), state.run())));
      this.state = state;
    }

    /** Returns the run's ID, the status and what the task waits for. */
    public TaskHandle.State state() {
      return state;
    }
  }

  /** The caller's time has passed. The work continues in the gateway. */
  public static final class WaitTimeoutException extends SignalboxException {
    WaitTimeoutException(Problem problem) {
      super(problem);
    }
  }
}
