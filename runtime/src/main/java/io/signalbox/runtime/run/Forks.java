package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.definition.Task;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Listening;
import io.signalbox.runtime.expression.ExpressionFailed;
import io.signalbox.runtime.match.Evaluated;
import io.signalbox.runtime.run.Interpreter.Decision;
import io.signalbox.runtime.run.Work.Stage;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Continues a forked run from the point where it was copied, without affecting the source run.
 * Waiting tasks get ids of the new run. The outcome of calls in flight is unknown here, so their
 * policy decides (decision 10).
 */
final class Forks {
  private final Deciding turn;

  Forks(Deciding turn) {
    this.turn = turn;
  }

  Decision forked(Stimulus.Forked f) {
    Optional<String> objection = objection(turn.state());
    if (objection.isPresent()) {
      return Decision.no(
          new Refusal.Conflict(objection.get()).withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    Optional<JsonNode> value = Optional.empty();
    try {
      value = f.order().input().filter(_ -> untouched()).map(this::shaped);
    } catch (ExpressionFailed e) {
      return Decision.no(new Refusal.Conflict("The input does not fit: " + e.getMessage()));
    }
    turn.record(
        new Fact.RunForked(
            f.order().from(),
            f.order().atSeq(),
            f.order().by(),
            turn.definition.ref(),
            turn.definition.digest(),
            f.order().input(),
            value,
            f.order().context(),
            Optional.of(f.since()),
            f.order().caller()));
    if (value.isPresent()) {
      turn.cancelBelow(RunState.ROOT, "the run was forked with another input");
    } else {
      f.emitted().stream()
          .filter(it -> emitting(it.id()).isEmpty())
          .forEach(it -> turn.hearing.own(it.id(), it.event()));
      renewAll();
      // These events could be published before the new subscriptions exist.
      f.emitted()
          .forEach(it -> emitting(it.id()).ifPresent(event -> turn.hearing.own(it.id(), event)));
    }
    turn.readyAll();
    return turn.drive();
  }

  private static Optional<String> objection(RunState state) {
    boolean undoing =
        state.saga().cause().isPresent()
            || state.live().values().stream().anyMatch(a -> a.work() instanceof Work.Undo);
    if (undoing) {
      return Optional.of("The run was compensating at that point. Fork from an earlier point.");
    }
    return switch (state.phase()) {
      case Phase.Running _, Phase.Suspended _, Phase.Frozen _, Phase.Faulted _ -> Optional.empty();
      case Phase.Completed _, Phase.Cancelled _ ->
          Optional.of("The run had ended at that point. Fork from an earlier point.");
      case Phase.Unstarted _, Phase.Deleted _, Phase.Erased _ ->
          Optional.of("There is nothing to fork.");
    };
  }

  /**
   * Returns whether the first task has not completed, so that the current value is still the run's
   * input.
   */
  private boolean untouched() {
    Activation root = turn.state().get(RunState.ROOT);
    return root.work()
        .list()
        .map(
            c ->
                !c.settled()
                    && c.value().equals(root.input())
                    && c.current()
                        .map(turn.definition.root().list().getFirst().pointer()::equals)
                        .orElse(true))
        .orElse(false);
  }

  private JsonNode shaped(JsonNode input) {
    return turn.definition
        .inputFrom()
        .map(from -> turn.shape(from, input, Map.of("input", input)))
        .orElse(input);
  }

  private void renewAll() {
    List<Activation> waiting =
        turn.state().live().values().stream()
            .sorted(Comparator.comparingLong(Activation::id))
            .toList();
    for (Activation then : waiting) {
      Activation a = turn.state().live().get(then.id());
      // One-way messages between agents are delivered here too, unless their sender restarts.
      if (a != null && (a.asked().isEmpty() || Hops.told(a))) {
        renew(a);
      }
    }
  }

  private void renew(Activation a) {
    switch (a.work()) {
      case Work.Listening w ->
          turn.record(
              new Fact.ListenStarted(a.id(), a.task(), own(a), w.filter(), Optional.empty()));
      case Work.Consuming w when w.closed() -> {}
      case Work.Consuming w ->
          turn.record(
              new Fact.ListenStarted(
                  a.id(),
                  a.task(),
                  own(a),
                  new EventFilter(Map.of()),
                  Optional.of(listening(a, w.listening()))));
      case Work.Emitting w ->
          turn.record(new Fact.EventEmitted(a.id(), a.task(), event(a, w.event())));
      case Work.Approving w -> ask(a, w.approval());
      case Work.Calling w when w.kind().durable() -> anew(a, w);
      case Work.Calling w when w.stage() != Stage.ASKING ->
          turn.unknowns.unknown(a, w, "the call was in flight where the run was forked");
      case Work.Held w -> turn.held.again(a, w, w.doubts() > 0 ? w.key() : own(a));
      case Work.Calling _, Work.Fresh _, Work.Waiting _, Work.Returned _ -> {}
      case Work.Sequence _, Work.Loop _, Work.Forking _, Work.Trying _ -> {}
      case Work.Mapping _, Work.Item _, Work.Undoing _, Work.Undo _ -> {}
      case Work.Extending _, Work.Leaving _ -> {}
    }
  }

  /** Restarts an agent call or a child run under a key of this run. */
  private void anew(Activation a, Work.Calling w) {
    turn.cancelBelow(a.id(), "the run was forked");
    turn.record(
        new Fact.CallDispatched(
            a.id(),
            a.task(),
            own(a),
            1,
            w.kind(),
            w.target(),
            w.kind() == CallKind.AGENT
                ? Briefs.placed(turn.run, turn.state(), w.arguments())
                : unpinned(w),
            Optional.empty(),
            w.onUnknownOutcome(),
            w.leaseUntil(),
            Optional.of("the run was forked while this call was in progress"),
            Optional.empty()));
  }

  /** Returns the arguments without the child run that the source run waits for. */
  private static JsonNode unpinned(Work.Calling w) {
    if (w.kind() != CallKind.WORKFLOW) {
      return w.arguments();
    }
    ObjectNode arguments = w.arguments().deepCopy();
    arguments.remove(List.of("run", "digest"));
    return arguments;
  }

  /** Requests the approval again, because earlier votes were for the source run. */
  private void ask(Activation a, ApprovalView v) {
    Duration lived = Duration.between(v.requestedAt(), turn.now);
    turn.record(
        new Fact.ApprovalRequested(
            a.id(),
            a.task(),
            own(a),
            v.title(),
            v.details(),
            v.tool(),
            v.arguments(),
            v.argumentsHash(),
            v.risk(),
            v.requestedBy().startsWith("run:")
                ? "run:" + turn.run.id()
                : turn.state().began().startedBy(),
            v.approvers(),
            v.quorum(),
            v.expires().map(at -> at.plus(lived)),
            v.escalate().stream()
                .map(e -> new ApprovalView.Escalation(e.at().plus(lived), e.to(), e.channels()))
                .toList(),
            List.of(),
            v.terms()));
  }

  private String own(Activation a) {
    return turn.run.id() + "-" + a.id();
  }

  private Listening listening(Activation a, Listening was) {
    return turn.step(a.task()).task() instanceof Task.Listen task
        ? again(
            a,
            was,
            variables ->
                new Listening(
                    Evaluated.of(task.to(), a.input(), variables), was.read(), was.each()))
        : was;
  }

  private CloudEvent event(Activation a, CloudEvent was) {
    return turn.step(a.task()).task() instanceof Task.Emit task
        ? again(a, was, variables -> Emission.of(turn.run, a, task, variables, turn.now))
        : was;
  }

  /** Evaluates a value again if it depends on the run's id. */
  private <T> T again(Activation a, T was, Function<Map<String, JsonNode>, T> make) {
    try {
      return turn.step(a.task()).source().toString().contains("$workflow.id")
          ? make.apply(Scope.of(turn.run, turn.definition, turn.state(), a))
          : was;
    } catch (ExpressionFailed | IllegalArgumentException _) {
      return was; // The context that the expression needs no longer exists.
    }
  }

  private Optional<CloudEvent> emitting(long id) {
    return Optional.ofNullable(turn.state().live().get(id))
        .flatMap(
            a -> a.work() instanceof Work.Emitting w ? Optional.of(w.event()) : Optional.empty());
  }
}
