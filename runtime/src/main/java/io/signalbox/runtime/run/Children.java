package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Parent;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.runtime.definition.Hashes;
import io.signalbox.runtime.judge.Verdict;
import io.signalbox.runtime.run.Interpreter.Decision;
import java.util.List;
import java.util.Optional;

/**
 * Executes {@code run: workflow} tasks as child runs. The child's id is derived from this run's id
 * and the task execution's number, so starting it twice is harmless.
 */
public final class Children {
  /** The {@code settledBy} value of a call that a child run settled by ending. */
  static final String BY = "child";

  /** The maximum length of a run id that can be stored. */
  private static final int LONGEST_ID = 120;

  private final Deciding turn;

  Children(Deciding turn) {
    this.turn = turn;
  }

  void begin(Activation a, JsonNode with) {
    int depth = turn.state().begun().flatMap(Begun::parent).map(Parent::depth).orElse(0);
    if (depth >= turn.bounds.nesting() && a.asked().isPresent()) {
      turn.asking.refused(
          a,
          new Verdict.Refused("nesting", "crews are already nested " + depth + " deep", List.of()));
      return;
    }
    if (depth >= turn.bounds.nesting()) {
      turn.faults.raise(
          a,
          turn.faults
              .runtime(
                  "Runs are already nested "
                      + depth
                      + " deep, which is the limit"
                      + " (signalbox.runtime.runs.nesting).",
                  a.task())
              .withCode(ErrorCode.LIMIT_EXCEEDED),
          Optional.empty());
      return;
    }
    turn.calls.dispatch(
        a,
        CallKind.WORKFLOW,
        "%s/%s:%s"
            .formatted(
                with.path("namespace").asText(),
                with.path("name").asText(),
                with.path("version").asText()),
        with,
        Optional.empty(),
        OnUnknownOutcome.IDEMPOTENT);
  }

  Decision found(Stimulus.ChildFound f) {
    Optional<Activation> found = turn.calls.find(f.key());
    if (found.isPresent()
        && found.get().work() instanceof Work.Calling call
        && call.kind() == CallKind.WORKFLOW
        && !call.arguments().has("run")) {
      Activation a = found.get();
      f.workflow()
          .ifPresentOrElse(
              workflow ->
                  turn.record(
                      new Fact.ChildPinned(
                          a.id(), a.task(), f.key(), id(call), workflow, f.digest())),
              () ->
                  settle(
                      a,
                      call,
                      new Outcome.Failed(
                              "configuration",
                              400,
                              "there is no workflow " + call.target(),
                              Optional.empty())
                          .withCode(ErrorCode.WORKFLOW_NOT_FOUND)));
    }
    return turn.drive();
  }

  /** Handles the end of a child run, or its start if it is not awaited. */
  void told(Activation a, Work.Calling call, Outcome outcome) {
    if (outcome instanceof Outcome.Absent) {
      ObjectNode arguments = call.arguments().deepCopy();
      arguments.remove(List.of("run", "digest"));
      turn.calls.send(a, call.with(arguments), "its child run cannot continue");
    } else if (outcome instanceof Outcome.Succeeded ok) {
      boolean awaited = call.arguments().path("await").asBoolean(true);
      boolean silent = call.arguments().path("return").asText().equals("none");
      JsonNode result = silent ? NullNode.getInstance() : awaited ? ok.result() : a.input();
      settle(a, call, new Outcome.Succeeded(result, Usage.NONE));
    } else {
      settle(a, call, outcome);
    }
  }

  private void settle(Activation a, Work.Calling call, Outcome outcome) {
    turn.record(new Fact.CallSettled(a.id(), a.task(), call.key(), outcome, BY));
    turn.ready(a.id());
  }

  Decision gone(Stimulus.ChildGone g) {
    Optional<Activation> found = turn.calls.find(g.key());
    if (found.isPresent() && found.get().work() instanceof Work.Leaving left) {
      turn.record(
          new Fact.ChildReleased(
              found.get().id(), found.get().task(), g.key(), left.run(), g.how()));
    }
    return turn.drive();
  }

  /** A child that replaces one that cannot continue needs a new id. */
  private static String id(Work.Calling call) {
    String key = call.attempt() == 1 ? call.key() : call.key() + "." + call.attempt();
    return key.length() <= LONGEST_ID
        ? key
        : "run-" + Hashes.of(TextNode.valueOf(key)).substring(7, 47);
  }

  /** Returns another run's error as the error of a task in this run. */
  static WorkflowError here(WorkflowError error, String task) {
    return new WorkflowError(
        error.type(),
        error.status(),
        error.title(),
        error.detail(),
        task,
        error.retryAfter(),
        error.rule(),
        error.code());
  }

  /** Returns the outcome of a run for the task that awaits it; empty until the run has ended. */
  public static Optional<Outcome> outcome(RunView run) {
    return switch (run.status()) {
      case COMPLETED ->
          Optional.of(new Outcome.Succeeded(run.output().orElse(Json.object()), Usage.NONE));
      case FAULTED -> {
        String why =
            run.error().flatMap(WorkflowError::detail).orElse("run " + run.id() + " faulted");
        int status = run.error().map(WorkflowError::status).orElse(500);
        yield Optional.of(
            new Outcome.Failed("runtime", status, why, Optional.empty(), run.error()));
      }
      case CANCELLED ->
          Optional.of(
              new Outcome.Failed(
                      "runtime", 500, "run " + run.id() + " was cancelled", Optional.empty())
                  .withCode(ErrorCode.RUN_CANCELLED));
      case PENDING, RUNNING, WAITING, SUSPENDED -> Optional.empty();
    };
  }
}
