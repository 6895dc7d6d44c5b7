package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.job.JobLeaseView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A run as its owner sees it. The view always comes from the run's own entity.
 *
 * @param edits the latest approvals in which a person changed arguments or data, in this run or in
 *     a child that has reported its end to it
 * @param lease present if the run is an open task
 */
public record RunView(
    String id,
    WorkflowRef workflow,
    String digest,
    RunStatus status,
    JsonNode input,
    Optional<JsonNode> output,
    Optional<WorkflowError> error,
    Map<String, String> labels,
    Instant startedAt,
    Optional<Instant> endedAt,
    List<WaitingFor> waitingFor,
    List<String> currentTasks,
    Usage usage,
    Optional<ParentRun> parent,
    Optional<ForkedFrom> forkedFrom,
    Optional<Compensation> compensation,
    Optional<Owner> owner,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<CausingPerson> causedBy,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> edits,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<JobLeaseView> lease) {
  @JsonCreator
  public RunView {
    labels = Map.copyOf(labels);
    causedBy = List.copyOf(Objects.requireNonNullElse(causedBy, List.of()));
    edits = List.copyOf(Objects.requireNonNullElse(edits, List.of()));
    waitingFor = List.copyOf(waitingFor);
    currentTasks = List.copyOf(currentTasks);
  }

  /** Returns a copy that waits only for the given items. */
  public RunView waitingFor(List<WaitingFor> other) {
    return new RunView(
        id,
        workflow,
        digest,
        status,
        input,
        output,
        error,
        labels,
        startedAt,
        endedAt,
        other,
        currentTasks,
        usage,
        parent,
        forkedFrom,
        compensation,
        owner,
        causedBy,
        edits,
        lease);
  }

  /** Returns the IDs of the waits of this kind. */
  public Stream<String> awaited(String kind) {
    return waitingFor.stream().filter(it -> it.kind().equals(kind)).flatMap(it -> it.id().stream());
  }

  /** Returns the owner. A node of an earlier version reports none, which must not grant access. */
  public Owner ownerOrAdministrators() {
    return owner.orElse(Owner.ADMINISTRATORS);
  }

  /** The source run of a fork, and the last history number that both share. */
  public record ForkedFrom(String run, long atSeq) {}

  /**
   * The progress of a run's compensation.
   *
   * @param cause {@code fault} or {@code cancel}; absent while only part of the run is compensated
   * @param open the number of compensations still to run
   * @param completed the number of completed compensations
   * @param failed the compensations that failed permanently and need manual cleanup
   */
  public record Compensation(
      Optional<String> cause, int open, int completed, List<FailedCompensation> failed) {
    public Compensation {
      failed = List.copyOf(failed);
    }
  }

  /** A failed compensation. {@code task} is its task list. */
  public record FailedCompensation(String task, WorkflowError error) {}

  /**
   * An external condition that the run waits for.
   *
   * @param kind {@code approval}, {@code event}, {@code timer}, {@code outcome}, {@code run},
   *     {@code quota}, {@code connection}, {@code freeze}, {@code queue} or, if it was suspended
   *     with a reason, {@code resume}
   * @param id the id of the approval, subscription, child run, run ahead or rule; for an outcome,
   *     the call's key in the external system
   * @param local whether it is the approval of a local tool call, which withholds a model's reply
   * @param idempotencyKey the call's key in the external system, if a restore makes it another
   * @param keyUnknown whether the original of a restored database may have used any other key
   */
  public record WaitingFor(
      String kind,
      String task,
      Optional<String> id,
      Optional<Instant> until,
      String what,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean local,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> idempotencyKey,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean keyUnknown) {
    /** The kind of the wait for a concurrency key. */
    public static final String QUEUE = "queue";

    @JsonCreator
    public WaitingFor {}

    /** Creates any other condition. */
    public WaitingFor(
        String kind, String task, Optional<String> id, Optional<Instant> until, String what) {
      this(kind, task, id, until, what, false, Optional.empty(), false);
    }

    /** Returns the wait of a call that the external system knows under this key. */
    public WaitingFor withIdempotencyKey(String key) {
      var other = Optional.of(key).filter(it -> !id.equals(Optional.of(it)));
      return new WaitingFor(kind, task, id, until, what, local, other, false);
    }

    /** Returns the wait of a call that must be looked up by its arguments. */
    public WaitingFor withUnknownKey() {
      return new WaitingFor(kind, task, id, until, what, local, Optional.empty(), true);
    }
  }
}
