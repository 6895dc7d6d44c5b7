package io.signalbox.engine.run.interpreter;

import io.signalbox.engine.run.interpreter.call.CallRecorder;
import io.signalbox.engine.run.interpreter.call.UnknownOutcomeHandler;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.DueTimes;
import io.signalbox.engine.run.state.ExecutionIndex;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.Usage;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Simulates external services deterministically. A call's outcome depends only on its task and how
 * often the task has started, so a crash does not change the outcomes that a run sees.
 */
final class DeterministicEnvironment {
  private static final int STEPS = 150;

  private final RecoverableRunSimulator course;
  private final long seed;

  private final Map<String, Integer> begun = new HashMap<>();
  private final Map<Long, String> labels = new HashMap<>();
  private final Map<Long, Integer> wanted = new HashMap<>();
  private final Map<String, Integer> heard = new HashMap<>();
  private int seen;
  private int retries;

  DeterministicEnvironment(RecoverableRunSimulator course, long seed) {
    this.course = course;
    this.seed = seed;
  }

  /** Answers whatever the run waits for, one thing after the other, until it has ended. */
  void play() {
    for (int step = 0; step < STEPS && goesOn(); step++) {
      SplittableRandom chance = chance("step " + step);
      boolean suspended = course.state.phase() instanceof RunPhase.Suspended;
      if (suspended && chance.nextInt(3) == 0) {
        course.give(control(Verb.RESUME));
      } else if (!suspended && chance.nextInt(40) == 0) {
        course.give(control(Verb.SUSPEND));
      } else {
        act(chance, suspended);
      }
    }
    if (course.alive()) {
      course.cutShort = true;
      course.give(RecoverableRunSimulator.cancel());
    }
  }

  /** Retries a faulted run at most twice. The choice ignores the step, which a crash can shift. */
  private boolean goesOn() {
    if (course.state.phase() instanceof RunPhase.Faulted
        && retries < 2
        && chance("retry " + retries).nextBoolean()) {
      retries++;
      course.give(control(Verb.RETRY));
    }
    return course.alive();
  }

  private void act(SplittableRandom chance, boolean suspended) {
    label();
    List<TaskExecution> pending =
        course.state.live().values().stream()
            .filter(DeterministicEnvironment::waits)
            .sorted(Comparator.comparingLong(TaskExecution::id))
            .toList();
    Optional<Instant> time = suspended ? Optional.empty() : next(course.state);
    int choices = pending.size() + (time.isPresent() ? 1 : 0);
    if (choices == 0) {
      RunInvariants.require(suspended, () -> "a running run waits for something");
      course.give(control(Verb.RESUME));
      return;
    }
    int chosen = chance.nextInt(choices);
    if (chosen < pending.size()) {
      answer(pending.get(chosen).id());
    } else {
      Instant at = time.orElseThrow();
      course.now = at.isAfter(course.now) ? at : course.now;
      course.give(new RunInput.Tick());
    }
  }

  private static boolean waits(TaskExecution a) {
    return switch (a.work()) {
      case TaskState.Calling _, TaskState.Emitting _, TaskState.Listening _ -> true;
      case TaskState.Consuming w -> !w.closed();
      case TaskState.Approving w -> w.approval().status().equals("open");
      default -> false;
    };
  }

  /** When time alone makes the run go on; not when a call is given up, which a crash moves. */
  private static Optional<Instant> next(RunState state) {
    return state.live().values().stream()
        .flatMap(
            a ->
                Stream.concat(
                    a.deadline().stream(),
                    a.work() instanceof TaskState.Calling
                        ? Stream.of()
                        : DueTimes.nextDueTime(only(state, a)).stream()))
        .min(Comparator.naturalOrder());
  }

  private static RunState only(RunState state, TaskExecution a) {
    var live = org.pcollections.HashTreePMap.singleton(a.id(), a);
    return new RunState(
        state.phase(),
        state.begun(),
        state.context(),
        live,
        state.nextSeq(),
        state.usage(),
        state.failedUsage(),
        state.tools(),
        state.saga(),
        ExecutionIndex.of(live));
  }

  // -- answers -----------------------------------------------------------------------------------

  private void answer(long id) {
    for (int i = 0; i < 60; i++) {
      TaskExecution a = course.state.live().get(id);
      // A refusal after a crash takes time to be confirmed, so other timers may fire first.
      course.cutShort |=
          a != null
              && a.work() instanceof TaskState.Held held
              && held.unansweredUntil().isPresent()
              && held.why().startsWith(CallRecorder.EARLIER_ATTEMPT_PREFIX);
      if (a == null || !waits(a)) {
        return;
      }
      switch (a.work()) {
        case TaskState.Calling w when w.kind() == CallKind.AGENT -> agent(a, w);
        case TaskState.Calling w -> call(a, w);
        case TaskState.Emitting _ ->
            course.give(
                new RunInput.Performed(
                    RecoverableRunSimulator.RUN.id() + "-" + id,
                    1,
                    new Outcome.Succeeded(Json.object(), Usage.NONE)));
        case TaskState.Listening w -> event(id, w.subscription());
        case TaskState.Consuming w -> event(id, w.subscription());
        case TaskState.Approving w -> vote(a, w);
        default -> throw new AssertionError(a);
      }
      if (!(a.work() instanceof TaskState.Calling w) || w.kind() == CallKind.AGENT) {
        return;
      }
    }
    throw new AssertionError("a call that never settles: " + course.state.live().get(id));
  }

  /** The next event for this task; it may not be one that it wants. */
  private void event(long id, String subscription) {
    int number = heard.merge(label(id), 1, Integer::sum) - 1;
    String name = label(id) + " hears " + number;
    course.give(
        new RunInput.Delivered(
            subscription,
            RandomEnvironments.event(name, number, RandomEnvironments.result(chance(name)))));
  }

  private void call(TaskExecution a, TaskState.Calling w) {
    Outcome outcome = steady(w, RandomEnvironments.outcome(chance(label(a.id()))));
    boolean tookEffect = outcome instanceof Outcome.Succeeded;
    switch (w.stage()) {
      case SENT -> course.give(new RunInput.Performed(w.key(), w.attempt(), outcome));
      case PROBING -> {
        Instant now = course.now;
        // that nothing is there is believed once the request cannot be on its way any more
        course.now = tookEffect ? now : w.sentUntil().filter(now::isBefore).orElse(now);
        course.give(
            new RunInput.Performed(
                w.key(), w.attempt(), tookEffect ? outcome : new Outcome.Absent()));
        course.now = now;
      }
      case ASKING, TOLD ->
          course.give(
              new RunInput.Resolved(
                  a.task(),
                  Optional.of(w.key()),
                  tookEffect ? "succeeded" : "retry",
                  outcome instanceof Outcome.Succeeded ok
                      ? Optional.of(ok.result())
                      : Optional.empty(),
                  "seen",
                  "user:ada"));
    }
  }

  /** A service that remembers keys always says the same; one that is away would be waited for. */
  private static Outcome steady(TaskState.Calling w, Outcome outcome) {
    return outcome instanceof Outcome.Failed no && UnknownOutcomeHandler.reliesOnKey(w)
        ? new Outcome.Failed(no.kind(), 400, no.detail(), no.retryAfter())
        : outcome;
  }

  /** An agent wants some tools before it answers. */
  private void agent(TaskExecution a, TaskState.Calling w) {
    SplittableRandom chance = chance(label(a.id()));
    int wants = chance.nextInt(3);
    int asked = wanted.merge(a.id(), 1, Integer::sum);
    if (asked <= wants) {
      course.give(
          new RunInput.ToolRequested(
              new SessionId("default", "helper", "s"),
              w.key(),
              "c" + asked,
              List.of("idempotent", "held", "ask").get(chance.nextInt(3)),
              Json.object().put("n", asked),
              Optional.empty()));
    } else {
      course.give(new RunInput.Performed(w.key(), w.attempt(), RandomEnvironments.outcome(chance)));
    }
  }

  private void vote(TaskExecution a, TaskState.Approving w) {
    int votes = w.approval().decisions().size();
    boolean yes = chance(label(a.id()) + " vote " + votes).nextInt(5) > 0;
    course.give(
        new RunInput.Decided(
            w.approval().id(),
            yes ? "approve" : "reject",
            new Principal("default", "user:boss" + votes, Set.of("boss"), false),
            Optional.of("fine")));
  }

  private static RunInput control(Verb verb) {
    return new RunInput.Control(verb, "user:ada", Optional.empty(), Optional.empty());
  }

  // -- what stays the same after a crash ---------------------------------------------------------

  /** Each activation is known by its task and how often that has begun. */
  private void label() {
    for (; seen < course.facts.size(); seen++) {
      switch (course.facts.get(seen)) {
        case RunEvent.TaskStarted f -> label(f.id(), f.task());
        case RunEvent.ToolRequested f -> label(f.id(), f.task() + " wants " + f.callId());
        default -> {}
      }
    }
  }

  private String label(long id) {
    return Optional.ofNullable(labels.get(id)).orElseThrow();
  }

  private void label(long id, String what) {
    labels.put(id, what + "#" + begun.merge(what, 1, Integer::sum));
  }

  private SplittableRandom chance(String of) {
    return new SplittableRandom(seed * 1_000_003 + of.hashCode());
  }
}
