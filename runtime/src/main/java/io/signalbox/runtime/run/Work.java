package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.definition.Flow;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** The state of a task execution. */
public sealed interface Work {
  /** A leaf task that has started but has not been executed yet. */
  record Fresh() implements Work {}

  /** A list of steps. */
  record Sequence(Cursor cursor) implements Work {}

  /** A list of steps that runs once per item. {@code index} is -1 before the first item. */
  record Loop(JsonNode items, int index, Cursor cursor) implements Work {}

  /**
   * Parallel branches. {@code results} holds those of the completed branches, by JSON pointer.
   *
   * @param first the branch that completed first, which wins if they compete
   */
  record Forking(Map<String, JsonNode> results, Optional<String> first) implements Work {
    static final Forking NONE = new Forking(HashTreePMap.empty(), Optional.empty());

    public Forking {
      results = persistent(results);
    }

    Forking plus(String branch, JsonNode result) {
      return new Forking(
          persistent(results).plus(branch, result), Optional.of(first.orElse(branch)));
    }

    private static PMap<String, JsonNode> persistent(Map<String, JsonNode> results) {
      return results instanceof PMap<String, JsonNode> map ? map : HashTreePMap.from(results);
    }
  }

  /** A try that is in its body, in the backoff before a retry, or in its handler. */
  record Trying(
      int retries,
      Optional<Instant> backoff,
      Optional<WorkflowError> handling,
      Instant since,
      Cursor cursor,
      Optional<Instant> until)
      implements Work {
    /** Returns a copy with another start time and attempt deadline. */
    Trying timed(Instant from, Optional<Instant> attemptUntil) {
      return new Trying(retries, backoff, handling, from, cursor, attemptUntil);
    }
  }

  /**
   * A list of steps that runs once per item, with items in parallel.
   *
   * @param collect whether the output includes failures
   * @param next the index of the next item to start
   * @param outputs the outputs by index; they are held nowhere else
   * @param errors the errors by index, kept if they are part of the output
   * @param failed the number of failed items
   */
  record Mapping(
      JsonNode items,
      boolean collect,
      int next,
      Map<Integer, JsonNode> outputs,
      Map<Integer, WorkflowError> errors,
      int failed)
      implements Work {
    public Mapping {
      // Persistent maps keep the cost of an item independent of their number.
      outputs = outputs instanceof PMap<Integer, JsonNode> p ? p : HashTreePMap.from(outputs);
      errors = errors instanceof PMap<Integer, WorkflowError> p ? p : HashTreePMap.from(errors);
    }
  }

  /** One item of a map. */
  record Item(int index, Cursor cursor) implements Work {}

  /** A sequence of compensations, most recent task first. */
  record Undoing(int completed, int failed) implements Work {}

  /** One compensation. */
  record Undo(Compensable entry, Cursor cursor) implements Work {}

  /**
   * The tasks of extensions, which run before the task ({@code result} is absent) or after it.
   *
   * @param inner the task's own state once the preceding extensions have finished
   */
  record Extending(Work inner, Optional<Result> result, Cursor cursor) implements Work {
    /** The task's raw output, and the flow directive that a switch chose. */
    public record Result(JsonNode output, Optional<Flow> then) {}
  }

  record Waiting(Instant until) implements Work {}

  /** A listen task from old journals, which consumed only one event. See {@link Consuming}. */
  record Listening(String subscription, EventFilter filter) implements Work {}

  /**
   * A listen task that consumes events.
   *
   * @param learnt the correlation values established so far, by name
   * @param heard the filters that have matched an event
   * @param seen the source and id of every received event, so that none counts twice
   * @param queue the events that wait for their tasks; the first may be in progress
   * @param done the consumed events in order, which form the task's output
   * @param closed whether the task accepts no more events
   * @param index the number of the event whose tasks are running; -1 for none
   * @param cursor the position in those tasks
   */
  record Consuming(
      String subscription,
      io.signalbox.protocol.run.Listening listening,
      Map<String, String> learnt,
      Set<Integer> heard,
      Set<String> seen,
      List<JsonNode> queue,
      List<JsonNode> done,
      boolean closed,
      int index,
      Cursor cursor)
      implements Work {
    public Consuming {
      learnt = Map.copyOf(learnt);
      heard = Set.copyOf(heard);
      seen = Set.copyOf(seen);
      queue = List.copyOf(queue);
      done = List.copyOf(done);
    }
  }

  /** An event that is being published. It is published again until that is confirmed. */
  record Emitting(CloudEvent event) implements Work {}

  /** A task that waits for an approval. */
  record Approving(ApprovalView approval) implements Work {}

  /**
   * An external call in progress.
   *
   * @param doubts the number of attempts that may have taken effect; while it is positive, a failed
   *     resend does not prove that nothing happened
   * @param sentUntil the time until which the last request may be in transit; absent in old
   *     snapshots
   */
  record Calling(
      String key,
      int attempt,
      Stage stage,
      CallKind kind,
      String target,
      JsonNode arguments,
      Optional<ToolDefinition> tool,
      OnUnknownOutcome onUnknownOutcome,
      Instant leaseUntil,
      Optional<String> cleared,
      int doubts,
      Optional<Instant> sentUntil)
      implements Work {
    Calling doubted(int times) {
      return copy(attempt, stage, arguments, tool, leaseUntil, times);
    }

    Calling with(JsonNode others) {
      return copy(attempt, stage, others, tool, leaseUntil, doubts);
    }

    /** Returns a copy with another definition of the tool. */
    Calling to(Optional<ToolDefinition> other) {
      return copy(attempt, stage, arguments, other, leaseUntil, doubts);
    }

    Calling come(int to, Stage next, Instant until) {
      return copy(to, next, arguments, tool, until, doubts);
    }

    private Calling copy(
        int to,
        Stage next,
        JsonNode others,
        Optional<ToolDefinition> other,
        Instant until,
        int times) {
      return new Calling(
          key,
          to,
          next,
          kind,
          target,
          others,
          other,
          onUnknownOutcome,
          until,
          cleared,
          times,
          sentUntil);
    }
  }

  /**
   * An unsent call that waits for the end of a freeze, for capacity, or for an unavailable service.
   *
   * @param attempt the number of earlier dispatches
   * @param rule the rule that holds it
   * @param until the time of the next try; absent if that does not depend on time
   * @param granted for a call that was never sent, the rules whose approval it already has
   * @param cleared the approval that let it pass the guardrails, if one was needed
   * @param doubts together with {@code sentUntil}, as in {@link Calling}
   */
  record Held(
      String key,
      int attempt,
      CallKind kind,
      String target,
      JsonNode arguments,
      Optional<ToolDefinition> tool,
      OnUnknownOutcome onUnknownOutcome,
      String rule,
      String why,
      Optional<Instant> until,
      Optional<List<String>> granted,
      Optional<String> cleared,
      int doubts,
      Optional<Instant> sentUntil)
      implements Work {}

  /** The stage of a call. */
  enum Stage {
    /** The call was sent or is about to be. */
    SENT,
    /** The outcome is unknown, and a probe is in progress. */
    PROBING,
    /** The outcome is unknown, and a person must resolve it. */
    ASKING,
    /**
     * The outcome is unknown and was raised as an error. If the workflow retries, the call is sent
     * again.
     */
    TOLD
  }

  /** The call has its outcome. */
  record Returned(Outcome outcome) implements Work {}

  /**
   * An abandoned task whose child run still has to be cancelled. It outlives the end of the run.
   *
   * @param run the child's id
   */
  record Leaving(String key, String run) implements Work {}

  /** Returns the position in the task's list of steps, if it has one. */
  default Optional<Cursor> list() {
    return switch (this) {
      case Sequence w -> Optional.of(w.cursor());
      case Loop w -> Optional.of(w.cursor());
      case Trying w -> Optional.of(w.cursor());
      case Item w -> Optional.of(w.cursor());
      case Undo w -> Optional.of(w.cursor());
      case Mapping _, Undoing _ -> Optional.empty();
      case Consuming w -> w.listening().each() ? Optional.of(w.cursor()) : Optional.empty();
      case Extending w -> Optional.of(w.cursor());
      case Fresh _, Forking _, Waiting _, Listening _, Emitting _ -> Optional.empty();
      case Approving _, Calling _, Returned _, Leaving _, Held _ -> Optional.empty();
    };
  }

  /** Returns a copy with another position in its list of steps. */
  default Work at(Cursor cursor) {
    return switch (this) {
      case Sequence _ -> new Sequence(cursor);
      case Loop w -> new Loop(w.items(), w.index(), cursor);
      case Trying w ->
          new Trying(w.retries(), w.backoff(), w.handling(), w.since(), cursor, w.until());
      case Consuming w -> HearingFacts.at(w, cursor);
      case Extending w -> new Extending(w.inner(), w.result(), cursor);
      case Item w -> new Item(w.index(), cursor);
      case Undo w -> new Undo(w.entry(), cursor);
      case Mapping _, Undoing _ -> this;
      case Fresh _, Forking _, Waiting _, Listening _, Emitting _ -> this;
      case Approving _, Calling _, Returned _, Leaving _, Held _ -> this;
    };
  }
}
