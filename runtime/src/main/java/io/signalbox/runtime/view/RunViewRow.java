package io.signalbox.runtime.view;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.account.ConsentWait;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A row in the list of runs, with the state that is needed to update it from further event batches.
 *
 * @param owner present if these batches have set it; otherwise the stored owner remains
 */
public record RunViewRow(
    RunId run,
    WorkflowRef workflow,
    String digest,
    RunStatus status,
    Map<String, String> labels,
    Instant startedAt,
    Optional<Instant> endedAt,
    boolean hidden,
    Map<Long, Open> open,
    Optional<Owner> owner) {
  public RunViewRow {
    labels = Map.copyOf(labels);
    open = Map.copyOf(open);
  }

  /**
   * An unfinished task execution and what it waits for.
   *
   * @param readsFacts whether its call waits for facts, after which its rules decide again
   */
  public record Open(
      long parent,
      Optional<Hold> hold,
      Optional<CallSample.Start> call,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean readsFacts) {
    @JsonCreator
    public Open {}

    Open(long parent, Optional<Hold> hold, Optional<CallSample.Start> call) {
      this(parent, hold, call, false);
    }

    Open(long parent, Optional<Hold> hold) {
      this(parent, hold, Optional.empty());
    }
  }

  /**
   * An external condition that a task execution waits for.
   *
   * @param kind {@code approval}, {@code event}, {@code timer} or {@code outcome}
   * @param approval the approval's id, for approvals
   * @param tool the tool of a call that waits for consent
   * @param agent the hosted agent that requested that call
   * @param restored whether the outcome is unknown because the database was restored
   */
  public record Hold(
      String kind,
      String task,
      Optional<String> approval,
      Optional<String> tool,
      Optional<String> agent,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean restored) {}

  /** Applies an event's changes to the run's workflow or labels. */
  RunViewRow apply(RunEvent event) {
    if (event instanceof RunEvent.RunLabelled it) {
      Map<String, String> merged = new TreeMap<>(labels);
      merged.putAll(it.labels());
      merged.keySet().removeAll(it.removed());
      return copyWith(workflow, digest, merged, owner);
    }
    if (event instanceof RunEvent.RunMigrated it) {
      return copyWith(it.workflow(), it.digest(), labels, owner);
    }
    if (event instanceof RunEvent.RunErased) {
      return copyWith(workflow, digest, Map.of(), owner);
    }
    if (event instanceof RunEvent.RunForked it) {
      Owner forker = it.caller().map(Caller::owner).orElseGet(() -> Owner.of(it.by()));
      return copyWith(it.workflow(), it.digest(), labels, Optional.of(forker));
    }
    return this;
  }

  private RunViewRow copyWith(
      WorkflowRef ref, String otherDigest, Map<String, String> labelValues, Optional<Owner> by) {
    return new RunViewRow(
        run, ref, otherDigest, status, labelValues, startedAt, endedAt, hidden, open, by);
  }

  /** Returns the run's waits as kind and task pointer, in the order in which they began. */
  public List<String> waitingFor() {
    var holds = new TreeMap<>(open).values().stream().flatMap(open -> open.hold().stream());
    return holds.map(hold -> hold.kind() + " " + hold.task()).toList();
  }

  /** Returns the text that the free-text filter searches. */
  public String searchText() {
    String labelValues =
        new TreeMap<>(labels)
            .entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(Collectors.joining(" "));
    return (run.id() + " " + workflow.namespace() + "/" + workflow.name() + " " + labelValues)
        .strip()
        .toLowerCase(Locale.ROOT);
  }

  boolean awaitsConsent() {
    return open.values().stream()
        .flatMap(it -> it.hold().stream())
        .anyMatch(it -> it.kind().equals(ConsentWait.KIND));
  }
}
