package io.signalbox.evaluation.store;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.signalbox.protocol.LowerCaseEnum;
import java.time.Instant;

/**
 * One case of a suite, without its content.
 *
 * @param id identifies the case in all tenants, and stays the same if it is recorded again
 * @param etag the entity tag, which changes with the content
 */
public record SuiteCase(
    @JsonIgnore String id,
    String name,
    Status status,
    Source source,
    int modelCalls,
    int toolCalls,
    Instant createdAt,
    @JsonIgnore String etag) {
  /** The kind that a precondition names. */
  public static final String KIND = "case";

  /** Whether the case has content. */
  public enum Status implements LowerCaseEnum {
    READY,
    ERASED,
    /** An import named the case and has not brought its file. */
    MISSING
  }

  /** Where a case came from. */
  public record Source(String kind, String id) {
    public static final String JOB = "job";
    public static final String THREAD = "thread";
    public static final String SESSION = "session";
    public static final String RUN = "run";
    public static final String FILE = "file";
  }
}
