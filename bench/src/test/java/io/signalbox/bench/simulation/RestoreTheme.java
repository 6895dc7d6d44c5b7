package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.OutsideWorld.ServiceAnswer;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.bench.promise.Violation.Rule;
import io.signalbox.bench.simulation.OrderWorkflow.Policy;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Backs up the database, works on, restores the backup and resumes the copy. Half of the histories
 * are the ordinary ones of chats, crews, jobs and MCP clients, and the others run orders. People
 * report what the services show. A run from the backup must not repeat an effect of the original,
 * must undo nothing unless a person says so, and must end.
 */
record RestoreTheme() implements Theme {
  private static final int ORDERS = 4;
  private static final int FAILOVER_ONE_IN = 5;

  /** The original's last requests arrive within this time. */
  private static final Duration OUTAGE = SimulatedExecutor.MAX_TRANSIT.plusSeconds(4);

  sealed interface RestoreStep extends Step.Themed {}

  record BackUp() implements RestoreStep {}

  record Restore() implements RestoreStep {}

  /** A backup and its restore at the same moment. */
  record Failover() implements RestoreStep {}

  /** The operator trusts the keys only if no fault has given the original further events. */
  record Resume(boolean trustsKeys) implements RestoreStep {}

  /** Releases a copy that has lost nothing, as after a synchronous failover. */
  record Release() implements RestoreStep {}

  record StartOrder(int number, OrderWorkflow workflow) implements RestoreStep {}

  record CancelOrder(int number) implements RestoreStep {}

  @Override
  public History vary(History base, SplittableRandom random) {
    List<Step> steps = new ArrayList<>(base.steps());
    if (random.nextBoolean()) {
      steps.clear();
      for (int number = 0; number < ORDERS; number++) {
        steps.add(new StartOrder(number, OrderWorkflow.of(random)));
        steps.add(new Step.Pause(random.nextInt(500)));
      }
    }
    if (random.nextInt(FAILOVER_ONE_IN) == 0) {
      steps.addAll(List.of(new Failover(), new CancelOrder(0)));
      if (random.nextBoolean()) {
        steps.addAll(List.of(new Resume(false), new Step.Pause(random.nextInt(3_000))));
      }
      steps.addAll(List.of(new Release(), new Step.Pause(random.nextInt(30_000))));
      return base.withSteps(steps);
    }
    int backup = random.nextInt(1, steps.size() + 1);
    steps.add(backup, new BackUp());
    // The original gets on with its work, so that the backup is behind it.
    for (int left = random.nextInt(6); left > 0; left--) {
      steps.add(new Step.Decide(random.nextInt(4), random.nextInt(6) > 0, 0));
      steps.add(new Step.Pause(random.nextInt(1500)));
    }
    steps.add(new Restore());
    for (Step step :
        List.of(new CancelOrder(0), new Resume(random.nextBoolean()), new CancelOrder(1))) {
      if (step instanceof Resume || random.nextInt(3) == 0) {
        steps.add(step);
      }
    }
    steps.add(new Step.Pause(random.nextInt(30_000)));
    return base.withSteps(steps);
  }

  static boolean restores(Step step) {
    return step instanceof Restore || step instanceof Failover;
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof RestoreStep;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    return new Operator(cluster, world);
  }

  /** Something that a service has done, once for each of its effects. */
  private record Effect(String what, String key, long at) {}

  /** The operator, the store and the judge of one history. */
  private static final class Operator implements Player {
    private static final Reply DONE = new Reply(Status.ACCEPTED, "", "");

    private final SimulatedCluster cluster;
    private final OutsideWorld world;
    private final List<Effect> booked = new ArrayList<>();
    private final List<Violation> confusions = new ArrayList<>();
    private final Set<String> declined = new HashSet<>();
    private final Set<String> backedUp = new HashSet<>();

    /** The first ancestor of each run, including the runs that the restore has lost. */
    private final Map<String, String> roots = new HashMap<>();

    /** When a person first resolved an outcome of each restored run and its descendants. */
    private final Map<String, Long> resolvedAt = new HashMap<>();

    private Optional<Runnable> backup = Optional.empty();
    private boolean hasFaulted;
    private long backedUpAt = Long.MAX_VALUE;
    private long restoredAt = Long.MAX_VALUE;
    private long resumedAt = Long.MAX_VALUE;
    private long releasedAt = Long.MAX_VALUE;

    Operator(SimulatedCluster cluster, OutsideWorld world) {
      this.cluster = cluster;
      this.world = world;
      for (Policy policy : Policy.values()) {
        cluster.serve(policy.tool(), it -> book(it, policy));
      }
      cluster.serveProbes(Policy.PROBE.tool(), this::probe);
      cluster.observers.add(
          it -> {
            if (it.input() instanceof RunInput.Resolved && isRestored() && it.refusal().isEmpty()) {
              resolvedAt.putIfAbsent(rootOf(it.run()), world.now());
              cluster.queue.count("restored write resolved by a person");
            }
          });
    }

    private boolean isRestored() {
      return restoredAt != Long.MAX_VALUE;
    }

    private static String itemOf(JsonNode arguments) {
      return arguments.path("item").asText() + " of order " + arguments.path("order").asText();
    }

    private ServiceAnswer book(Perform call, Policy policy) {
      String item = itemOf(call.arguments());
      if (item.startsWith(OrderWorkflow.DECLINED) && declined.add(item)) {
        return new ServiceAnswer(422, Json.object(), Duration.ZERO);
      }
      Optional<Effect> earlier = findByKey(call).filter(_ -> policy == Policy.IDEMPOTENT);
      if (earlier.isEmpty()) {
        booked.add(new Effect(item, call.idempotencyKey(), world.now()));
      }
      earlier.ifPresent(it -> noteRecognition(it, item, "restored write settled by its key"));
      return new ServiceAnswer(200, Json.object(), Duration.ZERO);
    }

    private ServiceAnswer probe(Perform call) {
      Optional<Effect> found = findByKey(call);
      String item = itemOf(call.arguments());
      found.ifPresent(it -> noteRecognition(it, item, "restored write found by a probe"));
      return new ServiceAnswer(found.isPresent() ? 200 : 404, Json.object(), Duration.ZERO);
    }

    private Optional<Effect> findByKey(Perform call) {
      return booked.stream().filter(it -> it.key().equals(call.idempotencyKey())).findFirst();
    }

    private void noteRecognition(Effect earlier, String item, String count) {
      if (!earlier.what().equals(item)) {
        String detail =
            "The %s was taken for the %s, whose key it has.".formatted(item, earlier.what());
        confusions.add(new Violation(Rule.NOTHING_LOST, "key-of-another-write", detail));
      } else if (isRestored() && earlier.at() > backedUpAt && earlier.at() < resumedAt) {
        cluster.queue.count(count);
      }
    }

    @Override
    public void handle(Step.Themed step, Consumer<Reply> replyTo) {
      switch ((RestoreStep) step) {
        case StartOrder it -> askOrder(it.number(), step, to -> start(it, to), replyTo);
        case CancelOrder it -> {
          RunInput cancel = SimulatedGateway.control(Verb.CANCEL, world.resources().principal(0));
          askOrder(it.number(), step, to -> order(it.number()).ask(cancel, to), replyTo);
        }
        case BackUp _ -> {
          backup = Optional.of(cluster.backUp());
          backedUpAt = world.now();
          cluster.runs().forEach(it -> backedUp.add(it.id.id()));
          replyTo.accept(DONE);
        }
        case Restore _ -> {
          backup.ifPresent(this::restore);
          cluster.queue.after(OUTAGE, () -> replyTo.accept(DONE));
        }
        case Failover _ -> {
          handle(new BackUp(), _ -> {});
          handle(new Restore(), replyTo);
        }
        case Release _ -> {
          if (isRestored()) {
            releasedAt = world.now();
            resumedAt = Math.min(resumedAt, releasedAt);
            cluster.changeRules(SimulatedCatalog::releaseCopy);
            cluster.sweep();
            cluster.queue.count("database released");
          }
          replyTo.accept(DONE);
        }
        case Resume it -> {
          resume(it.trustsKeys() && !hasFaulted);
          replyTo.accept(DONE);
        }
      }
    }

    private SimulatedRun order(int number) {
      return cluster.run("order-" + number);
    }

    private void askOrder(
        int number, Step step, Consumer<Consumer<RunReply>> request, Consumer<Reply> replyTo) {
      cluster.queue.ask(
          step, request, it -> replyTo.accept(SimulatedGateway.toReply("order-" + number, it)));
    }

    private void start(StartOrder step, Consumer<RunReply> replyTo) {
      String name = "order-" + step.number();
      var definitions = step.workflow().toDefinitions(name, world.resources().serviceUrl());
      cluster.changeRules(it -> definitions.forEach(it::put));
      var workflow = cluster.findWorkflow(MistakenWorkflow.NAMESPACE, name).orElseThrow();
      String owner = world.resources().principal(0);
      Caller caller = cluster.catalog.authenticate(owner, Set.of(Role.ADMIN)).caller();
      order(step.number())
          .start(
              new StartRun(
                  workflow.ref(),
                  workflow.digest(),
                  Json.object().put("number", step.number()),
                  Map.of(),
                  owner,
                  false,
                  Optional.empty(),
                  Optional.of(caller)),
              replyTo);
    }

    private void restore(Runnable putBack) {
      cluster.runs().forEach(it -> rootOf(it.id.id()));
      hasFaulted =
          cluster.queue.counts().keySet().stream().anyMatch(SimulatedFault.class::isInstance);
      putBack.run();
      restoredAt = world.now();
      cluster.changeRules(it -> it.freezeCopy(cluster.queue.instant()));
      cluster.queue.count("database restored");
    }

    private void resume(boolean trustsKeys) {
      if (isRestored() && resumedAt == Long.MAX_VALUE) {
        resumedAt = world.now();
        cluster.changeRules(it -> it.resumeCopy(trustsKeys));
        cluster.sweep();
      }
    }

    private String rootOf(String run) {
      if (!roots.containsKey(run)) {
        var parent = cluster.run(run).state().begun().flatMap(it -> it.parent());
        roots.put(run, parent.map(it -> rootOf(it.run())).orElse(run));
      }
      return roots.getOrDefault(run, run);
    }

    /** Lets people find an item in the store by its order, whatever key the waiting call has. */
    @Override
    public boolean settle() {
      resume(false);
      for (SimulatedRun run : cluster.runs()) {
        for (var execution : run.state().live().values()) {
          if (execution.work().sentCall() instanceof TaskState.Calling call
              && booked.stream().anyMatch(it -> it.what().equals(itemOf(call.arguments())))) {
            world.recordEffect(call.key());
          }
        }
      }
      return true;
    }

    @Override
    public List<Violation> check(Evidence evidence) {
      Map<String, String> rootsByKey = new HashMap<>();
      cluster.served.forEach(
          it -> rootsByKey.put(it.call().idempotencyKey(), rootOf(it.call().run().id())));
      List<Effect> effects = new ArrayList<>(booked);
      evidence.deliveries().stream()
          .filter(it -> it.paid())
          .forEach(it -> effects.add(new Effect(it.payment().booking(), it.key(), it.at())));
      List<Violation> found = new ArrayList<>(confusions);
      for (Effect late : effects) {
        String root = rootsByKey.getOrDefault(late.key(), "");
        if (late.at() < resumedAt || !backedUp.contains(root)) {
          continue;
        }
        boolean isRepeat =
            effects.stream()
                .filter(it -> it.what().equals(late.what()))
                .filter(it -> root.equals(rootsByKey.get(it.key())))
                .anyMatch(it -> it.at() > backedUpAt && it.at() < resumedAt);
        if (isRepeat) {
          found.add(twice("repeated-after-restore", "The copy has repeated %s.", late));
        } else if (late.what().startsWith(OrderWorkflow.UNDO)
            && late.at() < releasedAt
            && resolvedAt.getOrDefault(root, Long.MAX_VALUE) > late.at()) {
          found.add(twice("compensated-after-restore", "No person has decided on %s.", late));
        }
      }
      cluster.served.stream()
          .filter(it -> it.at() - restoredAt > SimulatedExecutor.MAX_TRANSIT.toNanos() / 1000 + 999)
          .filter(it -> isRestored() && it.at() < resumedAt)
          .map(it -> "The frozen copy has sent " + it.call().key())
          .map(it -> new Violation(Rule.NOTHING_WITHOUT_PERMISSION, "sent-by-frozen-copy", it))
          .forEach(found::add);
      if (isRestored() && !evidence.unfinished().isEmpty()) {
        String detail = String.join(", ", evidence.unfinished());
        found.add(new Violation(Rule.NOTHING_LOST, "unfinished-after-restore", detail));
      }
      return found;
    }

    private static Violation twice(String name, String detail, Effect effect) {
      return new Violation(Rule.NOTHING_TWICE, name, detail.formatted(effect));
    }
  }
}
