package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.engine.eventfilter.EventRoutingKey;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.EventConsumption;
import io.signalbox.protocol.definition.EventConsumption.Mode;
import io.signalbox.protocol.definition.EventCorrelation;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.definition.EventReadMode;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventBacklog;
import io.signalbox.protocol.run.ListenMatch;
import io.signalbox.protocol.run.ListenSpec;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.RunEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Applies listen events to the state of a listen task, and derives its subscriptions. All methods
 * are pure.
 */
public final class ListenEventApplier {
  /** The correlation that always holds, with which a repeated task gets its earlier events. */
  public static final Map<String, EventCorrelation> KEPT =
      Map.of("kept", new EventCorrelation("1", Optional.of(TextNode.valueOf("1"))));

  private ListenEventApplier() {}

  // State changes

  static RunState begin(RunState state, RunEvent.ListenStarted event) {
    if (state.get(event.id()).work() instanceof TaskState.Consuming work) {
      // A run that was forked while listening continues under its own subscription id.
      ListenSpec spec = event.listening().orElse(work.listening());
      return state.withTaskState(event.id(), work.withSubscription(event.subscription(), spec));
    }
    return state.withTaskState(
        event.id(),
        event
            .listening()
            .<TaskState>map(
                listening ->
                    new TaskState.Consuming(
                        event.subscription(),
                        listening,
                        Map.of(),
                        Set.of(),
                        Set.of(),
                        List.of(),
                        List.of(),
                        false,
                        -1,
                        StepCursor.start(body(event.task()), NullNode.getInstance())))
            .orElseGet(() -> new TaskState.Listening(event.subscription(), event.filter())));
  }

  private static String body(String task) {
    return task + "/foreach/do";
  }

  static RunState received(RunState state, RunEvent.EventReceived event) {
    TaskExecution execution = state.live().get(event.id());
    if (execution == null
        || event.heard().isEmpty()
        || !(execution.work() instanceof TaskState.Consuming work)) {
      return CallEventApplier.returned(state, event.id(), event.event().data());
    }
    ListenMatch heard = event.heard().get();
    Map<String, String> learnt = new HashMap<>(work.learnt());
    learnt.putAll(heard.learnt());
    Set<Integer> slots = new HashSet<>(work.heard());
    slots.add(heard.slot());
    Set<String> seen = new HashSet<>(work.seen());
    seen.add(eventKey(event.event()));
    List<JsonNode> queue = new ArrayList<>(work.queue());
    List<JsonNode> done = new ArrayList<>(work.done());
    if (heard.slot() < work.listening().to().filters().size()) {
      (work.listening().each() ? queue : done)
          .add(heard.raw().orElseGet(() -> read(event.event(), work.listening().read())));
    }
    return state.put(
        execution.with(
            new TaskState.Consuming(
                work.subscription(),
                work.listening(),
                learnt,
                slots,
                seen,
                queue,
                done,
                work.closed() || heard.last(),
                work.index(),
                work.cursor())));
  }

  /** Returns the unique key of an event. */
  public static String eventKey(CloudEvent event) {
    return event.source() + " " + event.id();
  }

  public static JsonNode read(CloudEvent event, EventReadMode as) {
    return switch (as) {
      case DATA -> event.data();
      case ENVELOPE -> event.toJson();
      case RAW ->
          TextNode.valueOf(
              event.data().isTextual() ? event.data().textValue() : event.data().toString());
    };
  }

  /** Starts the tasks for the first event in the queue. */
  static TaskState startNextEvent(TaskState.Consuming work, int index) {
    return work.at(index, start(work, work.queue().getFirst()));
  }

  private static StepCursor start(TaskState.Consuming work, JsonNode value) {
    return StepCursor.start(work.cursor().steps(), value);
  }

  static RunState processed(RunState state, RunEvent.EventProcessed event) {
    TaskExecution execution = state.get(event.id());
    TaskState.Consuming work = (TaskState.Consuming) execution.work();
    List<JsonNode> done = new ArrayList<>(work.done());
    done.add(event.output().orElse(work.cursor().value()));
    List<JsonNode> queue = event.last() ? List.of() : work.queue().subList(1, work.queue().size());
    TaskState.Consuming rest = work.withEvents(queue, done, event.last());
    RunState next = state.put(execution.with(rest.at(-1, start(work, NullNode.getInstance()))));
    return event.context().map(next::with).orElse(next);
  }

  public static JsonNode output(TaskState.Consuming work) {
    return JsonNodeFactory.instance.arrayNode(work.done().size()).addAll(work.done());
  }

  /** Returns whether the task only waits for the next event. */
  static boolean isIdle(TaskState.Consuming work) {
    return !work.closed() && work.queue().isEmpty();
  }

  /** Returns whether the task has processed its last event. */
  static boolean isFinished(TaskState.Consuming work) {
    return work.closed() && work.queue().isEmpty();
  }

  static String describe(TaskState.Consuming work) {
    EventConsumption to = work.listening().to();
    return switch (to.mode()) {
      case ONE -> "event " + to.filters().getFirst().with();
      case ANY -> "any event of " + to.filters().stream().map(EventFilter::with).toList();
      case ALL ->
          (to.filters().size() - work.heard().size())
              + " more events of "
              + to.filters().stream().map(EventFilter::with).toList();
    };
  }

  // Subscriptions

  /** Returns the subscription of an execution, if it still listens. */
  public static Optional<RunEffect> subscribe(RunState state, long id) {
    TaskExecution execution = state.live().get(id);
    if (execution == null) {
      return Optional.empty();
    }
    if (execution.work() instanceof TaskState.Listening work) {
      return Optional.of(
          new RunEffect.Subscribe(work.subscription(), List.of(work.filter()), EventBacklog.NONE));
    }
    if (!(execution.work() instanceof TaskState.Consuming work) || work.closed()) {
      return Optional.empty();
    }
    ReceivedEvents received = ReceivedEvents.of(state);
    EventBacklog backlog =
        new EventBacklog(
            remainingFilters(work).stream().filter(EventRoutingKey::isCorrelated).toList(),
            since(state, work.listening()),
            execution.startedAt(),
            received.returnedKeys(),
            inheritedRoot(state, work.listening()),
            remainingFilters(work).stream().allMatch(it -> it.correlations().equals(KEPT)));
    return Optional.of(
        new RunEffect.Subscribe(work.subscription(), remainingFilters(work), backlog));
  }

  /** Returns the topmost ancestor, if the task counts its events from that one's start. */
  private static Optional<String> inheritedRoot(RunState state, ListenSpec listening) {
    RunStartInfo run = state.startInfo();
    return RunSafeguards.inheritedStart(run)
        .filter(it -> listening.since().isPresent() && it.equals(since(state, listening)))
        .flatMap(_ -> run.parent())
        .flatMap(ParentRun::root);
  }

  /** Returns the time from which a task gets earlier events. A fork gets none of its source's. */
  private static Instant since(RunState state, ListenSpec listening) {
    Instant start = ReceivedEvents.of(state).since().orElse(state.startInfo().at());
    return listening
        .since()
        .filter(it -> state.startInfo().forkedFrom().isEmpty() || it.isAfter(start))
        .orElse(start);
  }

  /**
   * Ends the subscription after the last event, or narrows it with newly established correlation
   * values.
   */
  public static Optional<RunEffect> effect(
      RunId run, RunEvent.EventReceived event, RunState after) {
    if (event.heard().map(ListenMatch::last).orElse(true)) {
      return Optional.of(new RunEffect.Unsubscribe(run.id() + "-" + event.id()));
    }
    boolean narrower = event.heard().map(it -> !it.learnt().isEmpty()).orElse(false);
    return narrower ? subscribe(after, event.id()) : Optional.empty();
  }

  /** Returns all filters, with those of {@code until} last. A filter's index is its slot. */
  public static List<EventFilter> allFilters(ListenSpec listening) {
    return Stream.concat(
            listening.to().filters().stream(),
            listening.to().untilHeard().stream().flatMap(it -> it.filters().stream()))
        .toList();
  }

  /** Returns the filters that are still needed, with the current correlation values. */
  private static List<EventFilter> remainingFilters(TaskState.Consuming work) {
    List<EventFilter> all = allFilters(work.listening());
    boolean once = work.listening().to().mode() == Mode.ALL;
    List<EventFilter> wanted = new ArrayList<>();
    for (int slot = 0; slot < all.size(); slot++) {
      boolean matched =
          once && slot < work.listening().to().filters().size() && work.heard().contains(slot);
      if (!matched) {
        wanted.add(narrowed(all.get(slot), work.learnt()));
      }
    }
    return wanted;
  }

  private static EventFilter narrowed(EventFilter filter, Map<String, String> learnt) {
    Map<String, EventCorrelation> correlations = new HashMap<>(filter.correlations());
    for (var entry : learnt.entrySet()) {
      EventCorrelation known = correlations.get(entry.getKey());
      if (known != null && known.expect().isEmpty()) {
        Optional<JsonNode> expected = Optional.of(TextNode.valueOf(entry.getValue()));
        correlations.put(entry.getKey(), new EventCorrelation(known.from(), expected));
      }
    }
    return new EventFilter(filter.with(), Optional.of(correlations));
  }

  /**
   * Returns whether the subscription comes from an event batch that this state does not include
   * yet.
   */
  public static boolean isAhead(String subscription, RunState state) {
    return !(state.phase() instanceof RunPhase.Deleted)
        && executionId(subscription) >= state.nextSeq();
  }

  /**
   * Returns the id of the task execution that owns a subscription. Later executions have higher
   * ids.
   */
  public static long executionId(String subscription) {
    return Long.parseLong(subscription.substring(subscription.lastIndexOf('-') + 1));
  }

  /**
   * Returns whether a listen task consumed this event or failed to evaluate an expression on it.
   *
   * @param before the state at delivery; {@code events} are the run events that followed
   */
  public static boolean wasConsumed(
      String subscription, CloudEvent event, RunState before, List<RunEvent> events) {
    long id = executionId(subscription);
    TaskExecution listening = before.live().get(id);
    return (listening != null
            && listening.work() instanceof TaskState.Consuming work
            && work.seen().contains(eventKey(event)))
        || ReceivedEvents.of(before).wasTakenBefore(before.nextSeq(), event)
        || events.stream()
            .anyMatch(
                recorded ->
                    (recorded instanceof RunEvent.EventReceived received
                            && eventKey(received.event()).equals(eventKey(event)))
                        || (recorded instanceof RunEvent.TaskFaulted faulted
                            && faulted.id() == id
                            && faulted.error().type().endsWith("/expression")));
  }

  /** Returns all filters, including those that end the listening. */
  public static List<EventFilter> subscriptionFilters(RunEvent.ListenStarted event) {
    return event.listening().map(ListenEventApplier::allFilters).orElse(List.of(event.filter()));
  }
}
