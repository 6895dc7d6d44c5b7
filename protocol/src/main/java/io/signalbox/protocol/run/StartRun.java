package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.trace.SpanId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The parameters for starting a run. The digest pins the definition.
 *
 * @param startedBy the id of the principal, who is also the requester of the run's approvals
 * @param hidden whether lists omit the run by default, as for implicit one-task workflows
 * @param caller the credential that started the run, with its roles
 * @param parent the run whose {@code run: workflow} task this run executes, if any
 * @param catalog the minimum catalog version; a node with older tools and rules reloads them
 * @param trace the parent span; without one the run has its own trace
 * @param replaces the children of earlier attempts of the parent's task, newest first
 * @param replay present if the run is part of a replay
 * @param causedBy the people behind the event or the schedule that starts the run
 * @param keepsWrites whether the run takes over the writes of the replaced child's own tasks too
 * @param followsRetry whether an operator has retried the parent's task; release 0.6 ignores it
 * @param doubt present if the original of a restored database may have started this run too
 */
public record StartRun(
    WorkflowRef workflow,
    String digest,
    JsonNode input,
    Map<String, String> labels,
    String startedBy,
    boolean hidden,
    Optional<ParentRun> parent,
    Optional<Caller> caller,
    Optional<Long> catalog,
    Optional<SpanId> trace,
    Optional<List<String>> replaces,
    Optional<ReplayMode> replay,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean keepsWrites,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean followsRetry,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<CausingPerson> causedBy,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestoreDoubt> doubt) {
  @JsonCreator
  public StartRun {
    labels = Map.copyOf(labels);
    causedBy = List.copyOf(Objects.requireNonNullElse(causedBy, List.of()));
    replaces = replaces.filter(it -> !it.isEmpty()).map(List::copyOf);
  }

  /** Returns a copy that starts with the calls of the newest of these runs that has started. */
  public StartRun replacing(List<String> runs, boolean withWrites, boolean afterRetry) {
    return copy(
        it -> {
          it.keepsWrites = withWrites;
          it.followsRetry = afterRetry;
          it.replaces = Optional.of(runs);
        });
  }

  /** Returns a copy that requires at least this version of the tools and rules. */
  public StartRun withMinCatalogVersion(long catalogVersion) {
    return copy(it -> it.catalog = Optional.of(catalogVersion));
  }

  /** Returns a copy whose caller may do only what the limit also allows. */
  public StartRun limitedTo(Optional<Permissions> limit) {
    if (limit.isEmpty()) {
      return this;
    }
    Caller limited = caller.orElseGet(() -> Caller.named(startedBy)).limitedTo(limit);
    return copy(it -> it.caller = Optional.of(limited));
  }

  /** Returns a copy that is part of this replay, and has its label. */
  public StartRun inReplay(ReplayMode mode) {
    Map<String, String> all = new HashMap<>(labels);
    all.put(ReplayMode.LABEL, mode.id());
    return copy(
        it -> {
          it.labels = all;
          it.replay = Optional.of(mode);
        });
  }

  /** Returns a copy that these people have triggered. */
  public StartRun withCausedBy(List<CausingPerson> people) {
    return copy(it -> it.causedBy = people);
  }

  /** Returns a copy that says whether the original of a restored database may have made it too. */
  public StartRun withDoubt(boolean mayBeRepeat) {
    return inheriting(Optional.of(RestoreDoubt.SAME_KEYS).filter(_ -> mayBeRepeat));
  }

  /** Returns a copy that takes over the doubt about the work that causes it, if there is one. */
  public StartRun inheriting(Optional<RestoreDoubt> inherited) {
    return copy(it -> it.doubt = inherited.or(() -> doubt));
  }

  /** Returns a copy with the given parent span. */
  public StartRun withParentSpan(Optional<SpanId> span) {
    return copy(it -> it.trace = span);
  }

  /**
   * Creates a run that uses its node's cached tools and rules, which are at most about a second
   * old.
   */
  public StartRun(
      WorkflowRef workflow,
      String digest,
      JsonNode input,
      Map<String, String> labels,
      String startedBy,
      boolean hidden,
      Optional<ParentRun> parent,
      Optional<Caller> caller) {
    this(
        workflow,
        digest,
        input,
        labels,
        startedBy,
        hidden,
        parent,
        caller,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        false,
        List.of(),
        Optional.empty());
  }

  /** Creates a run without a parent. */
  public StartRun(
      WorkflowRef workflow,
      String digest,
      JsonNode input,
      Map<String, String> labels,
      String startedBy,
      boolean hidden) {
    this(workflow, digest, input, labels, startedBy, hidden, Optional.empty(), Optional.empty());
  }

  private StartRun copy(Consumer<Copy> change) {
    Copy it = new Copy();
    change.accept(it);
    return new StartRun(
        workflow,
        digest,
        input,
        it.labels,
        startedBy,
        hidden,
        parent,
        it.caller,
        it.catalog,
        it.trace,
        it.replaces,
        it.replay,
        it.keepsWrites,
        it.followsRetry,
        it.causedBy,
        it.doubt);
  }

  /** The changeable parts of a copy. */
  private final class Copy {
    Map<String, String> labels = labels();
    Optional<Caller> caller = caller();
    Optional<Long> catalog = catalog();
    Optional<SpanId> trace = trace();
    Optional<List<String>> replaces = replaces();
    Optional<ReplayMode> replay = replay();
    boolean keepsWrites = keepsWrites();
    boolean followsRetry = followsRetry();
    List<CausingPerson> causedBy = causedBy();
    Optional<RestoreDoubt> doubt = doubt();
  }
}
