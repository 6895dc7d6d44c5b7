package io.signalbox.runtime.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.diagnosis.Doing.Noted;
import io.signalbox.runtime.run.Activation;
import io.signalbox.runtime.run.Begun;
import io.signalbox.runtime.run.RunState;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A run's history, grouped by task execution. */
public final class Past {
  private final Map<Long, Doing> all = new LinkedHashMap<>();
  private RunState state = RunState.UNSTARTED;
  final Map<String, ToolDefinition> tools = new TreeMap<>();

  /** The tasks that changed the context, by history number. */
  final TreeMap<Long, Doing> exports = new TreeMap<>();

  final Map<Long, JsonNode> contexts = new LinkedHashMap<>();
  Optional<Fact.RunStarted> started = Optional.empty();

  /**
   * The error while the run is faulted. If the run compensated first, it dates from the start of
   * the compensation.
   */
  Optional<Noted<WorkflowError>> faulted = Optional.empty();

  /** The cancellation, suspension or freeze that stopped the run. */
  Optional<Noted<Fact>> stopped = Optional.empty();

  RunStatus status = RunStatus.PENDING;
  Instant last = Instant.EPOCH;

  /** Adds the run's next event batch, keeping only the data that a diagnosis needs. */
  public void take(Turn turn) {
    long seq = turn.firstSeq();
    for (Fact fact : turn.facts()) {
      state = state.after(fact, turn.at());
      take(fact, seq, turn.at());
      seq += fact.width();
    }
    status = turn.status();
    last = turn.at();
  }

  /** Returns the run's start data and current definition; empty before the first batch. */
  public Optional<Begun> begun() {
    return state.begun();
  }

  Iterable<Doing> doings() {
    return all.values();
  }

  private void take(Fact fact, long seq, Instant at) {
    switch (fact) {
      case Fact.RunStarted it -> {
        started = Optional.of(it);
        begin(1, 0, "", at, it.value().orElse(it.input()), false);
      }
      case Fact.TaskStarted it ->
          begin(
              it.id(),
              it.parent(),
              it.task(),
              at,
              input(it.id()),
              switch (it.shape()) {
                case FORK, MAP, COLLECT, COMPENSATE -> true;
                case LEAF, SEQUENCE, LOOP, TRY -> false;
              });
      case Fact.ItemStarted it -> begin(it.id(), it.parent(), it.task(), at, input(it.id()), false);
      case Fact.CompensationStarted it ->
          begin(it.id(), it.parent(), it.task(), at, input(it.id()), false);
      case Fact.ToolRequested it ->
          begin(it.id(), it.parent(), it.task(), at, it.arguments(), false);
      case Fact.JobAsked it when it.id() == seq ->
          begin(it.id(), it.parent(), it.task(), at, it.about(), false);
      case Fact.JobAsked _, Fact.JobRecalled _ -> {}
      case Fact.TaskCompleted it -> completed(it, seq, at);
      case Fact.ItemCompleted it -> end(it.id(), at);
      case Fact.CompensationCompleted it -> end(it.id(), at);
      case Fact.TaskCancelled it -> end(it.id(), at);
      case Fact.TaskFaulted it -> failed(it.id(), it.error(), seq, at);
      case Fact.ItemFaulted it -> failed(it.id(), it.error(), seq, at);
      case Fact.CompensationFaulted it -> failed(it.id(), it.error(), seq, at);
      case Fact.ErrorCaught it -> {
        of(it.id()).caught = Optional.of(new Noted<>(it.error(), seq, at));
        of(it.id()).retry = Optional.empty();
      }
      case Fact.RetryScheduled it -> of(it.id()).retry = Optional.of(new Noted<>(it, seq, at));
      case Fact.TaskRetried it -> {
        of(it.id()).retry = Optional.empty();
        of(it.id()).attempts = it.attempt();
      }
      case Fact.CallDispatched it -> {
        Doing doing = of(it.id());
        doing.call = Optional.of(new Noted<>(it, seq, at));
        doing.held = Optional.empty();
        doing.waits = Optional.empty();
        it.tool().ifPresent(tool -> tools.put(tool.name(), tool));
      }
      case Fact.CallUnknown it -> of(it.id()).doubts.add(new Noted<>(it, seq, at));
      case Fact.CallSettled it -> settled(it, seq, at);
      case Fact.CallHeld it -> of(it.id()).held = Optional.of(new Noted<>(it, seq, at));
      case Fact.CallGuarded it -> of(it.id()).guarded = Optional.of(new Noted<>(it, seq, at));
      case Fact.ApprovalRequested it -> {
        Doing doing = of(it.id());
        doing.question = Optional.of(new Noted<>(it, seq, at));
        doing.decided = Optional.empty();
        doing.expired = Optional.empty();
      }
      case Fact.ApprovalDecided it when it.settled() ->
          of(it.id()).decided = Optional.of(new Noted<>(it, seq, at));
      case Fact.ApprovalExpired it -> of(it.id()).expired = Optional.of(new Noted<>(it, seq, at));
      case Fact.WaitStarted it -> of(it.id()).waits = Optional.of(new Noted<>(it, seq, at));
      case Fact.ListenStarted it -> of(it.id()).waits = Optional.of(new Noted<>(it, seq, at));
      case Fact.ChildPinned it -> of(it.id()).waits = Optional.of(new Noted<>(it, seq, at));
      case Fact.RunCompensating it ->
          it.error().ifPresent(why -> faulted = Optional.of(new Noted<>(why, seq, at)));
      case Fact.RunFaulted it ->
          faulted = faulted.or(() -> Optional.of(new Noted<>(it.error(), seq, at)));
      case Fact.RunRetried _ -> faulted = Optional.empty();
      case Fact.RunCancelled _, Fact.RunSuspended _, Fact.RunFrozen _ ->
          stopped = Optional.of(new Noted<>(fact, seq, at));
      case Fact.RunResumed _, Fact.RunThawed _ -> stopped = Optional.empty();
      default -> {} // Other events do not affect the diagnosis.
    }
  }

  private void begin(
      long id, long parent, String task, Instant at, JsonNode input, boolean parallel) {
    all.put(id, new Doing(id, Optional.ofNullable(all.get(parent)), task, at, input, parallel));
  }

  private Doing of(long id) {
    Doing known = all.get(id);
    if (known == null) {
      known = new Doing(id, Optional.empty(), "", last, NullNode.getInstance(), false);
      all.put(id, known);
    }
    return known;
  }

  private JsonNode input(long id) {
    Activation live = state.live().get(id);
    return live == null ? NullNode.getInstance() : live.input();
  }

  private void completed(Fact.TaskCompleted it, long seq, Instant at) {
    Doing doing = of(it.id());
    doing.output =
        it.output()
            .or(
                () ->
                    doing
                        .outcome()
                        .filter(Outcome.Succeeded.class::isInstance)
                        .map(ok -> ((Outcome.Succeeded) ok).result()))
            .or(() -> Optional.of(NullNode.getInstance()));
    it.context()
        .ifPresent(
            context -> {
              exports.put(seq, doing);
              contexts.put(seq, context);
            });
    doing.ended = Optional.of(at);
  }

  private void settled(Fact.CallSettled it, long seq, Instant at) {
    Doing doing = of(it.id());
    doing.settled = Optional.of(new Noted<>(it, seq, at));
    doing.waits = Optional.empty();
    doing.held = Optional.empty();
    if (doing
        .parent
        .filter(up -> up.calls(io.signalbox.protocol.definition.CallKind.AGENT))
        .isPresent()) {
      doing.ended = Optional.of(at);
    }
  }

  private void failed(long id, WorkflowError error, long seq, Instant at) {
    Doing doing = of(id);
    doing.error = Optional.of(new Noted<>(error, seq, at));
    doing.ended = Optional.of(at);
  }

  private void end(long id, Instant at) {
    of(id).ended = Optional.of(at);
  }
}
