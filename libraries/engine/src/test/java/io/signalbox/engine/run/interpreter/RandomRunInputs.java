package io.signalbox.engine.run.interpreter;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.Usage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Generates every input that can reach a run: late, duplicate and misdirected responses, time,
 * events, votes and commands. A new kind of input is one line in {@link #kinds}.
 */
final class RandomRunInputs {
  private static final Duration[] TIMES = {
    Duration.ofMillis(1), Duration.ofSeconds(3), Duration.ofSeconds(20), Duration.ofHours(3)
  };

  private final RecoverableRunSimulator course;
  private final SplittableRandom random;
  private final List<RunInput> given = new ArrayList<>();
  private final List<Supplier<RunInput>> kinds;

  RandomRunInputs(RecoverableRunSimulator course, long seed) {
    this.course = course;
    this.random = new SplittableRandom(seed);
    this.kinds =
        List.of(
            this::answer,
            this::answer,
            this::answer,
            this::answer,
            this::answer,
            this::event,
            this::event,
            this::vote,
            this::vote,
            this::tool,
            this::tool,
            this::resolve,
            this::resolve,
            this::control,
            this::again,
            this::foreign,
            RunInput.Tick::new,
            RunInput.Tick::new,
            RunInput.Tick::new,
            () -> new RunInput.Recovered(Set.of()));
  }

  void disturb(int times) {
    for (int i = 0; i < times; i++) {
      if (random.nextInt(3) == 0) {
        course.now = course.now.plus(TIMES[random.nextInt(TIMES.length)]);
      }
      RunInput stimulus = kinds.get(random.nextInt(kinds.size())).get();
      given.add(stimulus);
      course.give(stimulus);
    }
  }

  private RunInput answer() {
    Optional<TaskExecution> some =
        one(a -> a.work() instanceof TaskState.Calling || a.work() instanceof TaskState.Emitting);
    if (some.isEmpty()) {
      return new RunInput.Tick();
    }
    int attempt =
        some.get().work() instanceof TaskState.Calling w && random.nextInt(5) > 0
            ? w.attempt()
            : random.nextInt(4);
    return new RunInput.Performed(key(some.get()), attempt, outcome());
  }

  private Outcome outcome() {
    return switch (random.nextInt(8)) {
      case 0 -> new Outcome.Unknown("lost");
      case 1 -> new Outcome.Absent();
      case 2 -> new Outcome.Succeeded(RandomEnvironments.result(random), new Usage(1, 2, 3, 4));
      default -> RandomEnvironments.outcome(random);
    };
  }

  private RunInput event() {
    Optional<TaskExecution> some =
        one(
            a ->
                a.work() instanceof TaskState.Listening || a.work() instanceof TaskState.Consuming);
    int number = random.nextInt(9);
    return new RunInput.Delivered(
        some.map(this::key).orElse("r1-" + random.nextInt(50)),
        RandomEnvironments.event("e" + number, number, RandomEnvironments.result(random)));
  }

  private RunInput vote() {
    Optional<TaskExecution> some = one(a -> a.work() instanceof TaskState.Approving);
    String who = List.of("user:ada", "user:boss1", "user:boss2", "user:x").get(random.nextInt(4));
    return new RunInput.Decided(
        some.map(this::key).orElse("r1-" + random.nextInt(50)),
        List.of("approve", "approve", "reject", "maybe").get(random.nextInt(4)),
        new Principal(
            "default",
            who,
            who.equals("user:x") ? Set.of() : Set.of("boss"),
            random.nextInt(9) == 0),
        Optional.empty());
  }

  private RunInput tool() {
    Optional<TaskExecution> some =
        one(a -> a.work() instanceof TaskState.Calling w && w.kind() == CallKind.AGENT);
    if (some.isEmpty()) {
      return new RunInput.Tick();
    }
    return new RunInput.ToolRequested(
        new SessionId("default", "helper", "s"),
        random.nextInt(9) == 0 ? "r1-77" : key(some.get()),
        "c" + random.nextInt(4),
        List.of("idempotent", "held", "ask", "nothing").get(random.nextInt(4)),
        Json.object(),
        Optional.empty());
  }

  private RunInput resolve() {
    Optional<TaskExecution> some =
        one(a -> a.work() instanceof TaskState.Calling w && w.stage() == TaskState.Stage.ASKING);
    return new RunInput.Resolved(
        some.map(TaskExecution::task).orElse("/do/0/nothing"),
        random.nextBoolean() ? some.map(this::key) : Optional.empty(),
        List.of("succeeded", "failed", "retry", "perhaps").get(random.nextInt(4)),
        random.nextBoolean() ? Optional.of(RandomEnvironments.result(random)) : Optional.empty(),
        "because",
        "user:ada");
  }

  private RunInput control() {
    Verb verb =
        random.nextInt(20) == 0
            ? Verb.CANCEL
            : List.of(Verb.SUSPEND, Verb.RESUME, Verb.RETRY).get(random.nextInt(3));
    Optional<String> task =
        random.nextInt(4) == 0 ? one(_ -> true).map(TaskExecution::task) : Optional.empty();
    return new RunInput.Control(verb, "user:ada", Optional.of("why"), task);
  }

  /** Something that was given before. */
  private RunInput again() {
    return given.isEmpty() ? new RunInput.Tick() : given.get(random.nextInt(given.size()));
  }

  private RunInput foreign() {
    return switch (random.nextInt(3)) {
      case 0 ->
          new RunInput.Performed(
              List.of("r1-99999", "other-3", "x", "").get(random.nextInt(4)), 1, outcome());
      case 1 -> new RunInput.Delivered("nobody's", RandomEnvironments.event("e", 0, Json.object()));
      default ->
          new RunInput.Start(
              new StartRun(
                  course.definition().ref(),
                  course.definition().digest(),
                  Json.object(),
                  Map.of(),
                  "user:x",
                  false),
              "");
    };
  }

  private Optional<TaskExecution> one(java.util.function.Predicate<TaskExecution> which) {
    List<TaskExecution> all =
        course.state.live().values().stream()
            .filter(which)
            .sorted(Comparator.comparingLong(TaskExecution::id))
            .toList();
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
  }

  private String key(TaskExecution a) {
    return a.work() instanceof TaskState.Calling call
        ? call.key()
        : RecoverableRunSimulator.RUN.id() + "-" + a.id();
  }
}
