package io.signalbox.engine.run.interpreter.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.signalbox.engine.eventfilter.EventFilterResolver;
import io.signalbox.engine.eventfilter.EventMatcher;
import io.signalbox.engine.eventfilter.EventRoutingKey;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RunCallers;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.decision.WorkflowErrors;
import io.signalbox.engine.run.state.ListenEventApplier;
import io.signalbox.engine.run.state.ReceivedEvents;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunSafeguards;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.definition.EventConsumption;
import io.signalbox.protocol.definition.EventConsumption.Mode;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.definition.EventReadMode;
import io.signalbox.protocol.definition.SubscriptionIterator;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.run.ListenMatch;
import io.signalbox.protocol.run.ListenSpec;
import io.signalbox.protocol.run.RunEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Executes listen tasks. It matches incoming events, runs the tasks for each event, and decides
 * when listening ends.
 */
public record ListenHandler(
    DecisionContext context, TaskCompleter completer, CompositeTaskHandler composites) {
  public void begin(
      TaskExecution execution, WorkflowTask.Listen task, Map<String, JsonNode> variables) {
    EventConsumption to = EventFilterResolver.resolve(task.to(), execution.input(), variables);
    listen(execution, to.filters().getFirst(), Optional.of(specOf(execution, task, to)));
  }

  /**
   * Returns what the task listens for. With the safe defaults, it also gets the events since its
   * first listen, and a child those that it correlates since the start of its parent.
   */
  public ListenSpec specOf(TaskExecution execution, WorkflowTask.Listen task, EventConsumption to) {
    boolean each = task.foreach().isPresent();
    RunStartInfo run = context.state().startInfo();
    if (!context.definition().hasSafeDefaults() || run.safeguards().isEmpty()) {
      return new ListenSpec(to, task.read(), each, Optional.empty());
    }
    Instant first = run.safeguards().get().firstListens().get(execution.task());
    var until = to.untilHeard().stream().flatMap(it -> it.filters().stream());
    if (Stream.concat(to.filters().stream(), until).anyMatch(EventRoutingKey::isCorrelated)) {
      Instant start =
          RunSafeguards.inheritedStart(run)
              .or(ReceivedEvents.of(context.state())::since)
              .orElse(run.at());
      return new ListenSpec(first == null ? to : kept(to), task.read(), each, Optional.of(start));
    }
    return new ListenSpec(
        first == null ? to : kept(to),
        task.read(),
        each,
        Optional.of(first == null ? context.now() : first));
  }

  /**
   * Only correlated filters get earlier events, so the others get a correlation that always holds.
   */
  private static EventConsumption kept(EventConsumption to) {
    var always = Optional.of(ListenEventApplier.KEPT);
    List<EventFilter> filters =
        to.filters().stream()
            .map(it -> EventRoutingKey.isCorrelated(it) ? it : new EventFilter(it.with(), always))
            .toList();
    return new EventConsumption(
        to.mode(), filters, to.untilHolds(), to.untilHeard().map(ListenHandler::kept));
  }

  /** Subscribes the execution under its own key. */
  public void listen(TaskExecution execution, EventFilter filter, Optional<ListenSpec> spec) {
    String key = context.keyOf(execution);
    context.record(new RunEvent.ListenStarted(execution.id(), execution.task(), key, filter, spec));
  }

  public Optional<Refusal> onDelivered(RunInput.Delivered delivery) {
    if (context.state().begun().isPresent()
        && !RunCallers.audience(context).receives(delivery.event())) {
      return Optional.empty();
    }
    for (TaskExecution execution : List.copyOf(context.state().live().values())) {
      switch (execution.work()) {
        case TaskState.Listening work when work.subscription().equals(delivery.subscription()) -> {
          context.record(
              new RunEvent.EventReceived(
                  execution.id(), execution.task(), delivery.event(), Optional.empty()));
          context.schedule(execution.id());
        }
        case TaskState.Consuming work
            when work.subscription().equals(delivery.subscription()) && !work.closed() -> {
          if (context.state().phase() instanceof RunPhase.Faulted) {
            return Optional.of(
                new Refusal.TooBusy(
                        "The run is faulted. It takes the event after a retry.",
                        Duration.ofMinutes(1))
                    .withCode(ErrorCode.RUN_STATE_CONFLICT));
          }
          if (work.queue().size() >= context.bounds().eventsQueued()) {
            return Optional.of(
                new Refusal.TooBusy(
                        "Task " + execution.task() + " has too many events to process.",
                        Duration.ofSeconds(1))
                    .withCode(ErrorCode.LIMIT_EXCEEDED));
          }
          receive(execution, work, delivery.event());
        }
        default -> {} // This execution does not listen for the event.
      }
    }
    return Optional.empty();
  }

  /**
   * Delivers one of the run's own events to every listener that started before the emitting task
   * and has not received it.
   */
  public void deliverOwnEvent(long emitter, CloudEvent event) {
    for (long id : new TreeSet<>(context.state().live().keySet()).headSet(emitter)) {
      TaskExecution execution = context.state().live().get(id);
      if (execution != null
          && execution.work() instanceof TaskState.Consuming work
          && !work.closed()) {
        receive(execution, work, event);
      }
    }
  }

  private void receive(TaskExecution execution, TaskState.Consuming work, CloudEvent event) {
    // Tasks that listen at the same time each get the event, but a later task does not.
    if (work.seen().contains(ListenEventApplier.eventKey(event))
        || ReceivedEvents.of(context.state()).wasTakenBefore(execution.id(), event)) {
      return;
    }
    Map<String, JsonNode> variables = context.variables(execution);
    JsonNode envelope = event.toJson();
    try {
      Optional<ListenMatch> matched = match(work, event, envelope, variables);
      if (matched.isPresent()) {
        if (work.seen().size() >= context.bounds().eventsPerListen()) {
          completer.fail(
              execution,
              WorkflowErrors.runtime(tooManyEventsMessage(), execution.task())
                  .withCode(ErrorCode.LIMIT_EXCEEDED));
          return;
        }
        context.record(
            new RunEvent.EventReceived(execution.id(), execution.task(), event, matched));
        context.schedule(execution.id());
      }
    } catch (ExpressionException e) {
      completer.fail(execution, e);
    }
  }

  private String tooManyEventsMessage() {
    return "A listen task consumes at most %d events (signalbox.runtime.runs.events-per-listen). End it earlier and start it again."
        .formatted(context.bounds().eventsPerListen());
  }

  /** Finds the filter that matches the event. Filters that end the listening take precedence. */
  private Optional<ListenMatch> match(
      TaskState.Consuming work,
      CloudEvent event,
      JsonNode envelope,
      Map<String, JsonNode> variables) {
    List<EventFilter> filters = ListenEventApplier.allFilters(work.listening());
    int filterCount = work.listening().to().filters().size();
    // The filters that end the listening come last in the list, and are tried first.
    for (int i = 0; i < filters.size(); i++) {
      int slot = (filterCount + i) % filters.size();
      if (acceptsMore(work, slot) && EventMatcher.matches(filters.get(slot), envelope, variables)) {
        var correlated = EventMatcher.correlate(filters.get(slot), envelope, work.learnt());
        if (correlated.isPresent()) {
          Map<String, String> learnt = new HashMap<>(correlated.get());
          learnt.keySet().removeAll(work.learnt().keySet());
          EventReadMode as = work.listening().read();
          boolean isLast = isLastEvent(work, slot, event, variables);
          boolean keepsRaw = as == EventReadMode.RAW && slot < filterCount;
          Optional<JsonNode> raw =
              keepsRaw ? Optional.of(ListenEventApplier.read(event, as)) : Optional.empty();
          return Optional.of(new ListenMatch(slot, learnt, isLast, raw));
        }
      }
    }
    return Optional.empty();
  }

  /** In mode ALL, a filter that has matched one event accepts no other. */
  private static boolean acceptsMore(TaskState.Consuming work, int slot) {
    EventConsumption to = work.listening().to();
    Mode mode =
        slot < to.filters().size()
            ? to.mode()
            : to.untilHeard().map(EventConsumption::mode).orElse(Mode.ANY);
    return mode != Mode.ALL || !work.heard().contains(slot);
  }

  private boolean isLastEvent(
      TaskState.Consuming work, int slot, CloudEvent event, Map<String, JsonNode> variables) {
    EventConsumption to = work.listening().to();
    int filterCount = to.filters().size();
    Set<Integer> matched = new HashSet<>(work.heard());
    matched.add(slot);
    if (slot >= filterCount) {
      EventConsumption until = to.untilHeard().orElseThrow();
      return until.mode() != Mode.ALL
          || matched.stream().filter(it -> it >= filterCount).count() == until.filters().size();
    }
    return switch (to.mode()) {
      case ONE -> true;
      case ALL -> matched.stream().filter(it -> it < filterCount).count() == filterCount;
      case ANY -> {
        if (to.single()) {
          yield true;
        }
        List<JsonNode> done = new ArrayList<>(work.done());
        done.add(ListenEventApplier.read(event, work.listening().read()));
        // With tasks for each event, an event only counts as consumed after they finish.
        yield !work.listening().each() && untilHolds(work, done, variables);
      }
    };
  }

  private static boolean untilHolds(
      TaskState.Consuming work, List<JsonNode> done, Map<String, JsonNode> variables) {
    var until = work.listening().to().untilHolds();
    return until.isPresent()
        && Expressions.isTrue(
            until.get(), JsonNodeFactory.instance.arrayNode().addAll(done), variables);
  }

  /** Continues with the current event, starts the next one, or completes the task. */
  public void advance(TaskExecution execution, TaskState.Consuming work) {
    if (!execution.children().isEmpty()) {
      return;
    }
    if (work.index() >= 0) {
      SubscriptionIterator each = foreach(execution);
      if (each.body().isPresent()) {
        var body = each.body().get();
        composites.advanceList(
            execution, body, work.cursor(), exited -> processed(execution, work, each, exited));
      } else {
        processed(execution, work, each, false);
      }
    } else if (!work.queue().isEmpty()) {
      context.record(
          new RunEvent.IterationStarted(execution.id(), execution.task(), work.done().size()));
      context.schedule(execution.id());
    } else if (work.closed()) {
      completeInOrder(execution);
    }
  }

  /**
   * Several tasks can have their last event after a suspension or a full batch. They complete in
   * the order of those events, which decides between competing branches.
   */
  private void completeInOrder(TaskExecution execution) {
    TaskExecution first = ReceivedEvents.findFirstFinished(context.state()).orElse(execution);
    JsonNode output = ListenEventApplier.output((TaskState.Consuming) first.work());
    completer.complete(first, output, true, Optional.empty());
    if (first.id() != execution.id()) {
      context.schedule(execution.id());
    }
  }

  private SubscriptionIterator foreach(TaskExecution execution) {
    return ((WorkflowTask.Listen) context.step(execution.task()).task())
        .foreach()
        .orElseThrow(() -> new IllegalStateException(execution.task() + " has no 'foreach'"));
  }

  /**
   * Finishes the processing of one event.
   *
   * @param exited whether its tasks ended with {@code exit}, which also ends the listening, as in a
   *     loop
   */
  private void processed(
      TaskExecution execution,
      TaskState.Consuming work,
      SubscriptionIterator each,
      boolean exited) {
    JsonNode raw = work.cursor().value();
    Map<String, JsonNode> variables = context.variables(execution);
    try {
      variables.put("output", raw);
      Optional<JsonNode> transformed =
          each.outputAs().map(as -> Expressions.evaluateFilter(as, raw, variables));
      JsonNode output = transformed.orElse(raw);
      variables.put("output", output);
      Optional<JsonNode> exported =
          each.exportAs().map(as -> Expressions.evaluateFilter(as, output, variables));
      exported.ifPresent(it -> variables.put("context", it));
      List<JsonNode> done = new ArrayList<>(work.done());
      done.add(output);
      boolean last = exited || (!work.closed() && untilHolds(work, done, variables));
      context.record(
          new RunEvent.EventProcessed(
              execution.id(), execution.task(), work.index(), transformed, exported, last));
      context.schedule(execution.id());
    } catch (ExpressionException e) {
      completer.fail(execution, e);
    }
  }
}
