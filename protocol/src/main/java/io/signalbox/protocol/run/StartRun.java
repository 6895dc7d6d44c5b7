package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.trace.SpanId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
    Optional<ReplayMode> replay) {
  @JsonCreator
  public StartRun {
    labels = Map.copyOf(labels);
    replaces = replaces.filter(it -> !it.isEmpty()).map(List::copyOf);
  }

  /** Creates a run that replaces no other run. */
  public StartRun(
      WorkflowRef workflow,
      String digest,
      JsonNode input,
      Map<String, String> labels,
      String startedBy,
      boolean hidden,
      Optional<ParentRun> parent,
      Optional<Caller> caller,
      Optional<Long> catalog,
      Optional<SpanId> trace) {
    this(
        workflow,
        digest,
        input,
        labels,
        startedBy,
        hidden,
        parent,
        caller,
        catalog,
        trace,
        Optional.empty(),
        Optional.empty());
  }

  /** Returns a copy that starts with the calls of the newest of these runs that has started. */
  public StartRun replacing(List<String> runs) {
    return new StartRun(
        workflow,
        digest,
        input,
        labels,
        startedBy,
        hidden,
        parent,
        caller,
        catalog,
        trace,
        Optional.of(runs),
        replay);
  }

  /** Returns a copy that requires at least this version of the tools and rules. */
  public StartRun withMinCatalogVersion(long catalogVersion) {
    return new StartRun(
        workflow,
        digest,
        input,
        labels,
        startedBy,
        hidden,
        parent,
        caller,
        Optional.of(catalogVersion),
        trace,
        replaces,
        replay);
  }

  /** Returns a copy whose caller may do only what the limit also allows. */
  public StartRun limitedTo(Optional<Permissions> limit) {
    if (limit.isEmpty()) {
      return this;
    }
    Caller limited = caller.orElseGet(() -> Caller.named(startedBy)).limitedTo(limit);
    return new StartRun(
        workflow,
        digest,
        input,
        labels,
        startedBy,
        hidden,
        parent,
        Optional.of(limited),
        catalog,
        trace,
        replaces,
        replay);
  }

  /** Returns a copy that is part of this replay, and has its label. */
  public StartRun inReplay(ReplayMode mode) {
    Map<String, String> all = new HashMap<>(labels);
    all.put(ReplayMode.LABEL, mode.id());
    return new StartRun(
        workflow,
        digest,
        input,
        all,
        startedBy,
        hidden,
        parent,
        caller,
        catalog,
        trace,
        replaces,
        Optional.of(mode));
  }

  /** Returns a copy with the given parent span. */
  public StartRun withParentSpan(Optional<SpanId> span) {
    return new StartRun(
        workflow, digest, input, labels, startedBy, hidden, parent, caller, catalog, span, replaces,
        replay);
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
}
