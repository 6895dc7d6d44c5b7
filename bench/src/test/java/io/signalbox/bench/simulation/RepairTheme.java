package io.signalbox.bench.simulation;

import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Runs a workflow that has a mistake, and lets an operator retry and migrate it in any order. A
 * task's write must happen once for each item, whatever its keys and its service's troubles, and
 * the repair must complete the run without losing what its tasks have exported.
 */
record RepairTheme() implements Theme {

  private static final String RUN = "shop-order";
  private static final String REPAIRER = "service:repair-of-";

  /** Five charges may each be declined three times, and each decline can take two repairs. */
  private static final int MAX_REPAIRS = 12 + 5 * 3 * 2;

  sealed interface RepairStep extends Step.Themed {}

  record StartMistaken(MistakenWorkflow workflow, ShopService.Setup service)
      implements RepairStep {}

  record MigrateToCorrection() implements RepairStep {}

  record RetryMistaken(boolean namesTask) implements RepairStep {}

  /** The retry of a problem's repair, which a paused node sends once more after this delay. */
  record RetryFault(int delayMillis) implements RepairStep {}

  @Override
  public History vary(History base, SplittableRandom random) {
    MistakenWorkflow workflow = MistakenWorkflow.of(random);
    List<Step> steps =
        new ArrayList<>(List.of(new StartMistaken(workflow, ShopService.Setup.of(random))));
    if (workflow.hasApproval()) {
      steps.add(new Step.Decide(0, true, 0));
    }
    for (int i = random.nextInt(1, 6); i > 0; i--) {
      steps.add(new Step.Pause(random.nextBoolean() ? random.nextInt(60) : 1500));
      steps.add(
          random.nextInt(3) == 0
              ? new MigrateToCorrection()
              : new RetryMistaken(random.nextInt(3) == 0));
    }
    if (random.nextBoolean()) {
      steps.add(random.nextInt(2, steps.size() + 1), new RetryFault(random.nextInt(3000)));
    }
    steps.add(new Step.Pause(1000));
    return base.withSteps(steps);
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof RepairStep;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    // A shrunk history may have lost its start, and then no request reaches the service.
    var service =
        new ShopService(
            cluster.queue,
            world,
            history.steps().getFirst() instanceof StartMistaken it
                ? it.service()
                : new ShopService.Setup(false, List.of()));
    var shop = new Shop(cluster, service, world.resources().principal(0));
    cluster.catalog.put(service.tool());
    cluster.serve(MistakenWorkflow.TOOL, shop::charge);
    cluster.serveProbes(MistakenWorkflow.TOOL, service::probe);
    return shop;
  }

  /** The operator, and the judge of what the service receives. */
  private static final class Shop implements Player {
    private final SimulatedCluster cluster;
    private final SimulatedRun run;
    private final String owner;
    private final ShopService service;
    private final List<Violation> violations = new ArrayList<>();
    private Optional<MistakenWorkflow> workflow = Optional.empty();
    private int repairs;

    /** The items that a person has looked up without finding a charge, which may be in transit. */
    private final Set<String> notFound = new HashSet<>();

    /** The questions about equal items that a person has rejected, perhaps for the wrong one. */
    private final Set<String> mistakable = new HashSet<>();

    Shop(SimulatedCluster cluster, ShopService service, String owner) {
      this.service = service;
      this.cluster = cluster;
      this.run = cluster.run(RUN);
      this.owner = owner;
    }

    OutsideWorld.ServiceAnswer charge(Perform call) {
      int notes = workflow.orElseThrow().notes();
      if (call.arguments().path("noted").asInt(notes) != notes) {
        violations.add(
            new Violation(
                Violation.Rule.NOTHING_LOST,
                "export-lost",
                "The tasks have noted %d items, but %s sent %s."
                    .formatted(notes, call.key(), call.arguments())));
      }
      if (workflow.orElseThrow().hasApproval()
          && call.arguments().path("amount").asInt() != 5
          && !isCorrectionApproved()) {
        violations.add(
            new Violation(
                Violation.Rule.NOTHING_WITHOUT_PERMISSION,
                "approval-used-for-changed-write",
                call.key() + " charged an amount that a migration changed after the approval."));
      }
      return service.answer(call);
    }

    private boolean isCorrectionApproved() {
      return run.batches().stream()
          .flatMap(it -> it.facts().stream())
          .dropWhile(it -> !(it instanceof RunEvent.RunMigrated))
          .anyMatch(
              it ->
                  it instanceof RunEvent.ApprovalDecided decided
                      && decided.vote().decision().equals("approve"));
    }

    @Override
    public void handle(Step.Themed step, Consumer<Reply> replyTo) {
      if (step instanceof StartMistaken it) {
        workflow = Optional.of(it.workflow());
      }
      if (workflow.isEmpty()) {
        replyTo.accept(Reply.SKIPPED);
        return;
      }
      cluster.queue.<RunReply>ask(
          step,
          to -> send((RepairStep) step, to),
          it -> replyTo.accept(SimulatedGateway.toReply(RUN, it)));
    }

    private void send(RepairStep step, Consumer<RunReply> replyTo) {
      switch (step) {
        case StartMistaken _ -> {
          WorkflowDefinition first = deploy(false);
          Caller caller = cluster.catalog.authenticate(owner, Set.of(Role.ADMIN)).caller();
          run.start(
              new StartRun(
                  first.ref(),
                  first.digest(),
                  Json.object().put("item", "item-"),
                  Map.of(),
                  owner,
                  false,
                  Optional.empty(),
                  Optional.of(caller)),
              replyTo);
        }
        case MigrateToCorrection _ -> run.migrate(deploy(true), owner, replyTo);
        case RetryFault it -> retryTwice(Duration.ofMillis(it.delayMillis()), replyTo);
        case RetryMistaken it ->
            run.ask(
                new RunInput.Control(
                    RunCommand.Verb.RETRY,
                    owner,
                    Optional.empty(),
                    workflow.filter(_ -> it.namesTask()).map(MistakenWorkflow::outerTask)),
                replyTo);
      }
    }

    private void retryTwice(Duration delay, Consumer<RunReply> replyTo) {
      Instant fault = run.state().phase() instanceof RunPhase.Faulted it ? it.at() : Instant.EPOCH;
      var retry =
          new RunInput.Control(
              RunCommand.Verb.RETRY,
              REPAIRER + fault,
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              0,
              Optional.of(fault),
              Optional.empty());
      // A fault is known by its millisecond, and no repair learns of it within that.
      cluster.queue.after(Duration.ofMillis(1), () -> run.ask(retry, replyTo));
      cluster.queue.after(delay.plusMillis(1), () -> run.ask(retry, _ -> {}));
    }

    private void checkOneRetryPerFault() {
      Set<String> seen = new HashSet<>();
      for (RunEvent event : run.batches().stream().flatMap(it -> it.facts().stream()).toList()) {
        if (event instanceof RunEvent.RunRetried it
            && it.by().startsWith(REPAIRER)
            && !seen.add(it.by())) {
          violations.add(
              new Violation(
                  Violation.Rule.NOTHING_TWICE,
                  "fault-retried-twice",
                  it.by() + " retried the run twice."));
        }
      }
    }

    private WorkflowDefinition deploy(boolean isCorrected) {
      workflow.orElseThrow().definitions(isCorrected).forEach(cluster.catalog::put);
      return cluster
          .findWorkflow(MistakenWorkflow.NAMESPACE, "order", isCorrected ? "1.0.1" : "1.0.0")
          .orElseThrow();
    }

    @Override
    public boolean settle() {
      cluster.runs().forEach(this::rejectRepeats);
      if (!(run.state().phase() instanceof RunPhase.Faulted) || repairs == MAX_REPAIRS) {
        return true;
      }
      // A handler that raises its error needs a retry that names a task around it.
      var retry = new RetryMistaken(repairs++ % 2 == 1);
      send(new MigrateToCorrection(), _ -> retryRaisingChild(() -> send(retry, _ -> {})));
      return false;
    }

    /**
     * A parent's retry cannot name a task of its child. As the diagnosis advises, the operator
     * first retries a corrected child whose handler has raised the error.
     */
    private void retryRaisingChild(Runnable next) {
      Optional<String> task = workflow.orElseThrow().childTry();
      Optional<SimulatedRun> child =
          run.batches().stream()
              .flatMap(it -> it.facts().stream())
              .filter(RunEvent.ChildPinned.class::isInstance)
              .map(RunEvent.ChildPinned.class::cast)
              .reduce((_, later) -> later)
              .filter(it -> task.isPresent() && it.workflow().version().equals("1.0.1"))
              .map(it -> cluster.run(it.run()))
              .filter(it -> it.state().phase() instanceof RunPhase.Faulted);
      if (child.isEmpty()) {
        next.run();
        return;
      }
      cluster.queue.count("child retried at its try");
      var retry = new RunInput.Control(RunCommand.Verb.RETRY, owner, Optional.empty(), task);
      child.get().ask(retry, _ -> next.run());
    }

    /** A person who is asked whether to charge again looks the item up. All else is approved. */
    private void rejectRepeats(SimulatedRun asking) {
      for (TaskExecution execution : asking.state().live().values()) {
        if (execution.work() instanceof TaskState.Approving(ApprovalView it)
            && lookUp(it.details().at("/earlier/arguments/item").asText())) {
          if (workflow.orElseThrow().hasEqualItems()) {
            mistakable.add(it.id());
          }
          asking.ask(
              new RunInput.Decided(
                  it.id(), "reject", new SimulatedOperator(cluster).principal(), Optional.empty()),
              _ -> {});
        }
      }
    }

    private boolean lookUp(String item) {
      if (!service.charges.containsKey(item)) {
        notFound.add(item);
      }
      return service.charges.containsKey(item);
    }

    @Override
    public List<Violation> check(Evidence evidence) {
      checkOneRetryPerFault();
      service.charges.forEach(
          (item, keys) -> {
            if (keys.stream().filter(it -> !wasDeclaredFailed(it)).count()
                > workflow.orElseThrow().chargesOf(item) * (notFound.contains(item) ? 2L : 1L)) {
              violations.add(
                  new Violation(
                      Violation.Rule.NOTHING_TWICE,
                      "task-wrote-twice",
                      "%s was charged under the keys %s.".formatted(item, keys)));
            }
          });
      if (run.state().begun().isPresent()
          && (!(run.state().phase() instanceof RunPhase.Completed)
              || countCharges() + mistakable.size() < workflow.orElseThrow().charges())) {
        violations.add(
            new Violation(
                Violation.Rule.NOTHING_LOST,
                "repair-left-work-undone",
                "The run has charged %s and is %s."
                    .formatted(service.charges, run.state().phase())));
      }
      return violations;
    }

    /** A person says so only if there is no charge, but one may still be in transit. */
    private boolean wasDeclaredFailed(String key) {
      return cluster.runs().stream()
          .flatMap(it -> it.batches().stream())
          .flatMap(it -> it.facts().stream())
          .anyMatch(
              it ->
                  it instanceof RunEvent.CallResolved resolved
                      && resolved.key().equals(key)
                      && resolved.outcome().equals("failed"));
    }

    private int countCharges() {
      return service.charges.entrySet().stream()
          .mapToInt(
              it -> Math.min(it.getValue().size(), workflow.orElseThrow().chargesOf(it.getKey())))
          .sum();
    }
  }
}
