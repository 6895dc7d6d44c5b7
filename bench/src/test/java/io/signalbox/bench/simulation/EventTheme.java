package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Publishes events before a run listens, between its listen tasks and while it is faulted. Each
 * accepted event since the run's start must be handled once and in order, or become a dead letter.
 */
record EventTheme() implements Theme {
  private static final String RUN = "event-listener";
  private static final int MAX_ROUNDS = 30;
  private static final int MAX_STEPS = 20;
  private static final int MAX_BURST = 40;

  /** The workflow notes the number of each event, and ends after the number 0. */
  private static final String WORKFLOW =
      """
      document: {dsl: '1.0.3', namespace: events, name: listener, version: '1.0.0'}
      do:
        - prepare: {wait: PT0.5S, export: {as: '${ [] }'}}
        - hear: HEAR
        - work: {wait: PT0.3S}
        - again: {switch: [{more: {when: '${ $context[-1] != 0 }', then: hear}}]}
      """;

  private static final String BY_PARITY =
      "{with: {type: tick, data: {n: '${ .n %% 2 == %d }'}}, correlate: {job: {from: .data.job, expect: own}}}";

  /** The ways in which the workflow listens. */
  enum Shape {
    ONE_AT_A_TIME("{listen: {to: {one: OWN}}, NOTE}"),
    WITH_TIMEOUT(
        "{try: [{one: {listen: {to: {one: OWN}}, timeout: {after: PT2S}, NOTE}}], catch: {}}"),
    COMPETING(
        "{fork: {compete: true, branches: [{even: {listen: {to: {one: EVEN}}}}, {odd: {listen: {to: {one: ODD}}}}]}, NOTE}"),
    FOR_EACH("{listen: {to: {any: [OWN], until: '${ .[-1].n == 0 }'}}, EACH}"),
    IN_PAIRS("{listen: {to: {any: [OWN], until: '${ length == 2 or .[-1].n == 0 }'}}, EACH}");

    private final String task;

    Shape(String task) {
      this.task = task;
    }

    Definition definition() {
      String source =
          WORKFLOW
              .replace("HEAR", task)
              .replace("EVEN", BY_PARITY.formatted(0))
              .replace("ODD", BY_PARITY.formatted(1))
              .replace(
                  "OWN", "{with: {type: tick}, correlate: {job: {from: .data.job, expect: own}}}")
              .replace("NOTE", "export: {as: '${ $context + [.[0].n] }'}")
              .replace(
                  "EACH",
                  "foreach: {do: [{note: {wait: PT0.2S, export: {as: '${ $context + [$item.n] }'}}}]}");
      try {
        return new Definition(
            "workflow", "listener", (ObjectNode) new YAMLMapper().readTree(source));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  sealed interface EventStep extends Step.Themed {}

  record StartListener(Shape shape) implements EventStep {}

  record PublishEvent(int number, boolean isOwn) implements EventStep {}

  record FaultListener() implements EventStep {}

  record RetryListener() implements EventStep {}

  @Override
  public History vary(History base, SplittableRandom random) {
    Shape shape = Shape.values()[random.nextInt(Shape.values().length)];
    List<Step> steps =
        new ArrayList<>(List.of(new PublishEvent(-1, true), new StartListener(shape)));
    for (int n = 1, count = random.nextInt(3, MAX_STEPS); n <= count; n++) {
      steps.add(
          switch (random.nextInt(10)) {
            case 0 -> new FaultListener();
            case 1 -> new RetryListener();
            case 2, 3, 4 -> new Step.Pause(random.nextInt(random.nextBoolean() ? 400 : 2600));
            default -> new PublishEvent(n, random.nextInt(5) > 0);
          });
    }
    // An event is offered twice only if the router misses an answer. That takes many deliveries,
    // and a pause in which the run works through them before the faults stop.
    steps.add(new RetryListener());
    for (int n = MAX_STEPS + 1, last = MAX_STEPS + random.nextInt(MAX_BURST); n <= last; n++) {
      steps.add(new PublishEvent(n, true));
    }
    steps.add(new Step.Pause(60_000));
    return base.withSteps(steps);
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof EventStep;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    return new EventPlayer(cluster, world.resources().principal(0));
  }

  private static final class EventPlayer implements Player {
    private final SimulatedCluster cluster;
    private final SimulatedRun run;
    private final String owner;
    private final List<Integer> owed = new ArrayList<>();
    private int rounds;

    EventPlayer(SimulatedCluster cluster, String owner) {
      this.cluster = cluster;
      this.run = cluster.run(RUN);
      this.owner = owner;
    }

    @Override
    public void handle(Step.Themed step, Consumer<Reply> replyTo) {
      switch ((EventStep) step) {
        case PublishEvent it -> publish(it);
        case StartListener it -> start(it.shape());
        case FaultListener _ ->
            run.ask(new RunInput.MemoryExceeded(2, RunInput.MemoryExceeded.Bound.NODE, 1), _ -> {});
        case RetryListener _ -> retry();
      }
      cluster.queue.after(
          Duration.ofMillis(5), () -> replyTo.accept(new Reply(Evidence.Status.ACCEPTED, "", "")));
    }

    private void start(Shape shape) {
      cluster.catalog.put(shape.definition());
      WorkflowDefinition workflow = cluster.findWorkflow("events", "listener").orElseThrow();
      Caller caller = cluster.catalog.authenticate(owner, Set.of(Role.ADMIN)).caller();
      run.start(
          new StartRun(
              workflow.ref(),
              workflow.digest(),
              Json.object(),
              Map.of(),
              owner,
              false,
              Optional.empty(),
              Optional.of(caller)),
          _ -> {});
    }

    private void publish(PublishEvent step) {
      if (step.isOwn() && run.state().begun().isPresent()) {
        owed.add(step.number());
      }
      JsonNode data =
          Json.object().put("job", step.isOwn() ? "own" : "other").put("n", step.number());
      cluster.events.publish(
          new CloudEvent(
              "e" + step.number(),
              "urn:shop",
              "tick",
              Optional.empty(),
              cluster.queue.instant(),
              Optional.empty(),
              Map.of(),
              data));
    }

    private void retry() {
      run.ask(
          new RunInput.Control(RunCommand.Verb.RETRY, owner, Optional.empty(), Optional.empty()),
          _ -> {});
    }

    @Override
    public boolean settle() {
      if (run.state().begun().isEmpty()
          || run.state().phase() instanceof RunPhase.Completed
          || rounds++ >= MAX_ROUNDS) {
        return true;
      }
      if (run.state().phase() instanceof RunPhase.Faulted) {
        retry();
      } else if (!owed.contains(0) && cluster.events.isIdle()) {
        publish(new PublishEvent(0, true));
      }
      return false;
    }

    @Override
    public List<Violation> check(Evidence evidence) {
      List<Integer> handled = run.state().context().valueStream().map(JsonNode::asInt).toList();
      List<Integer> expected = new ArrayList<>(owed);
      expected.removeAll(
          cluster.events.deadLetters().stream().map(it -> it.data().path("n").asInt()).toList());
      String story =
          "The events %s were accepted for the run, which handled %s.".formatted(expected, handled);
      if (!handled.containsAll(expected)) {
        return List.of(new Violation(Violation.Rule.NOTHING_LOST, "event-dropped", story));
      }
      return handled.equals(expected)
          ? List.of()
          : List.of(
              new Violation(Violation.Rule.NOTHING_TWICE, "event-repeated-or-misplaced", story));
    }
  }
}
