package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.trace.SpanId;
import java.util.Map;
import java.util.Optional;

/**
 * Everything a run needs to begin; the definition is pinned by its digest.
 *
 * @param startedBy the principal's id, which is also the requester of the run's approvals
 * @param hidden left out of lists unless asked for (implicit one-task workflows)
 * @param caller whose credential began it, and with what roles
 * @param parent the run whose task this run carries out, if it is one's ({@code run: workflow})
 * @param catalog the tenant's tools and rules are read anew by a node that has older ones
 * @param trace the span below which the run is told; without one it has a trace of its own
 */
public record StartRun(
    WorkflowRef workflow,
    String digest,
    JsonNode input,
    Map<String, String> labels,
    String startedBy,
    boolean hidden,
    Optional<Parent> parent,
    Optional<Caller> caller,
    Optional<Long> catalog,
    Optional<SpanId> trace) {
  public StartRun {
    labels = Map.copyOf(labels);
  }

  /** The same, with no older tools and rules than these. */
  public StartRun seeing(long number) {
    return new StartRun(
        workflow,
        digest,
        input,
        labels,
        startedBy,
        hidden,
        parent,
        caller,
        Optional.of(number),
        trace);
  }

  /** The same, told below this span. */
  public StartRun below(Optional<SpanId> span) {
    return new StartRun(
        workflow, digest, input, labels, startedBy, hidden, parent, caller, catalog, span);
  }

  /** A run that takes the tools and rules that its node has, at most about a second old. */
  public StartRun(
      WorkflowRef workflow,
      String digest,
      JsonNode input,
      Map<String, String> labels,
      String startedBy,
      boolean hidden,
      Optional<Parent> parent,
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

  /** A run that nobody's credential began. */
  public StartRun(
      WorkflowRef workflow,
      String digest,
      JsonNode input,
      Map<String, String> labels,
      String startedBy,
      boolean hidden,
      Optional<Parent> parent) {
    this(workflow, digest, input, labels, startedBy, hidden, parent, Optional.empty());
  }

  /** A run that nobody's task has asked for. */
  public StartRun(
      WorkflowRef workflow,
      String digest,
      JsonNode input,
      Map<String, String> labels,
      String startedBy,
      boolean hidden) {
    this(workflow, digest, input, labels, startedBy, hidden, Optional.empty());
  }
}
