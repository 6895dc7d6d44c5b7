package io.signalbox.evaluation.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.LowerCaseEnum;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * One execution of one case within an evaluation, or one turn of a model comparison.
 *
 * @param attempt the number of times that it was started
 */
public record Trial(
    int number,
    String caseId,
    String caseName,
    int repeat,
    int attempt,
    Result result,
    Optional<Duration> duration) {
  /** The stored detail of a trial that counts neither for nor against its evaluation. */
  public static final String LEFT_OUT = "The client skipped this trial.";

  /** The phase or the outcome of a trial. */
  public enum Status implements LowerCaseEnum {
    PENDING,
    RUNNING,
    PASSED,
    FAILED,
    ERROR,
    /** Only in a suite with {@code text: review}: no check failed, and a text needs a decision. */
    UNDECIDED,
    SKIPPED;

    public boolean hasEnded() {
      return this != PENDING && this != RUNNING;
    }
  }

  /** Something that the result of a trial does not show. Its name is stored. */
  public enum Note {
    CHECKS_NOTHING,
    TEXTS_UNCHECKED,
    ANSWER_CHANGED
  }

  /**
   * What is known about a trial.
   *
   * @param detail a reason that holds no content of the case
   * @param content the findings that may quote the case, and are therefore erased with it
   */
  public record Result(
      Status status,
      Optional<String> detail,
      long costMicros,
      Optional<JsonNode> content,
      Set<Note> notes) {
    public Result {
      notes = Set.copyOf(notes);
    }

    /** Creates a result without notes. */
    public Result(
        Status status, Optional<String> detail, long costMicros, Optional<JsonNode> content) {
      this(status, detail, costMicros, content, Set.of());
    }

    /** Creates a result without cost or content. */
    public static Result of(Status status, String detail) {
      return new Result(status, Optional.of(detail), 0, Optional.empty());
    }
  }

  public Status status() {
    return result.status();
  }
}
