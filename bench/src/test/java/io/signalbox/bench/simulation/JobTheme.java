package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.bench.simulation.SimulatedSdkProcess.Program;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.job.ActionLease;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs a program with equal calls through an SDK, while its processes are killed, stall and
 * overlap. Each step is one call unless a person is asked, and two processes never execute one call
 * unless it is idempotent or a person has chosen to retry it.
 */
final class JobTheme implements Theme {
  private static final Duration IDLE = Duration.ofDays(1);
  private static final String EDITED = "edited";

  /** Starting a process leaves the earlier ones alive. Abandoning lets the idle time pass. */
  enum Act {
    START,
    KILL,
    EDIT,
    USE_EARLIER,
    ABANDON
  }

  record JobStep(Act act) implements Step.Themed {}

  @Override
  public History vary(History base, SplittableRandom random) {
    List<Step> steps = new ArrayList<>(List.of(new JobStep(Act.START)));
    for (int left = random.nextInt(2, 7); left > 0; left--) {
      steps.add(new Step.Pause(1 << random.nextInt(2, 15)));
      Step decision =
          random.nextInt(3) == 0
              ? new JobStep(left % 2 == 0 ? Act.EDIT : Act.USE_EARLIER)
              : new Step.Decide(0, random.nextInt(4) > 0, 0);
      steps.addAll(
          switch (random.nextInt(6)) {
            case 0 -> List.of(new JobStep(Act.KILL), new JobStep(Act.START));
            case 1 -> List.of(new JobStep(Act.KILL), decision, new JobStep(Act.ABANDON));
            case 2, 3 -> List.of(new JobStep(Act.START));
            default -> List.of(decision);
          });
    }
    return base.withSteps(steps);
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof JobStep;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    Program program = program(new SplittableRandom(history.seed()));
    if (program.action().isEmpty()) {
      ObjectNode tool =
          Json.object()
              .put("kind", "http")
              .put("description", "Moves a door.")
              .put("risk", "write");
      tool.putObject("config").put("method", "post").put("url", world.resources().serviceUrl());
      cluster.catalog.put(new Definition("tool", SimulatedSdkProcess.TOOL, tool));
      cluster.serve(
          SimulatedSdkProcess.TOOL,
          _ -> {
            cluster.queue.count("job tool called");
            return new OutsideWorld.ServiceAnswer(200, Json.object(), Duration.ZERO);
          });
    }
    // No team may call that tool, and a refused call would test nothing.
    Set<String> roles = program.action().isEmpty() ? Set.of(Role.ADMIN) : Set.of();
    return new JobPlayer(
        cluster, cluster.catalog.authenticate(world.resources().principal(0), roles), program);
  }

  private static Program program(SplittableRandom random) {
    JobClientKind kind =
        random.nextInt(3) == 0
            ? JobClientKind.SDK
            : JobClientKind.SDKS.get(random.nextInt(JobClientKind.SDKS.size()));
    // With one ID for all calls, two equal ones in a row cannot be told from a retry.
    List<Integer> states =
        kind == JobClientKind.RELEASED_SDK
            ? List.of(0, 1, 0)
            : random.ints(3, 0, 2).boxed().toList();
    ObjectNode action = Json.object().put("idempotent", random.nextInt(4) == 0);
    if (random.nextInt(3) == 0) {
      action.putObject("approval").putArray("approvers").add("role:admin");
    }
    return new Program(
        kind,
        states,
        kind.hasKeys() && random.nextBoolean(),
        Optional.of(action).filter(_ -> kind.hasStableIds() && random.nextInt(5) > 0));
  }

  private static final class JobPlayer implements Player, SimulatedSdkProcess.Observer {
    private final SimulatedCluster cluster;
    private final Principal caller;
    private final Program program;
    private final SimulatedRun job;
    private final List<SimulatedSdkProcess> processes = new ArrayList<>();
    private final Map<Long, Integer> steps = new HashMap<>();
    private final Map<Long, List<ActionLease>> executions = new HashMap<>();
    private final List<Violation> violations = new ArrayList<>();

    JobPlayer(SimulatedCluster cluster, Principal caller, Program program) {
      this.cluster = cluster;
      this.caller = caller;
      this.program = program;
      this.job = cluster.run("door.job");
    }

    @Override
    public void handle(Step.Themed step, Consumer<Reply> replyTo) {
      Act act = ((JobStep) step).act();
      switch (act) {
        case START -> start();
        case EDIT -> cluster.openApprovals().forEach(this::edit);
        case USE_EARLIER -> cluster.openApprovals().forEach(this::useEarlier);
        default -> processes.forEach(SimulatedSdkProcess::kill);
      }
      Runnable reply = () -> replyTo.accept(new Reply(Status.ACCEPTED, "", ""));
      if (act == Act.ABANDON) {
        // The delayed requests of the dead processes arrive first.
        cluster.queue.after(Duration.ofMinutes(5), () -> abandon(reply));
      } else {
        reply.run();
      }
    }

    private void start() {
      var workflow =
          cluster.findWorkflow(MessageOrigin.SYSTEM_NAMESPACE, JobRequest.JOB).orElseThrow();
      ObjectNode input = Json.object().put("idle", IDLE.toString()).put("owner", caller.id());
      job.start(
          new StartRun(
              workflow.ref(),
              workflow.digest(),
              input,
              Map.of(),
              caller.id(),
              false,
              Optional.empty(),
              Optional.of(caller.caller())),
          _ -> {});
      if (processes.stream().anyMatch(SimulatedSdkProcess::isAlive)) {
        cluster.queue.count("two processes in one job");
      }
      processes.add(new SimulatedSdkProcess(cluster, job, caller, program, this));
      processes.getLast().call();
    }

    private void edit(SimulatedCluster.OpenApproval open) {
      Optional<JsonNode> edited =
          open.approval().arguments().map(it -> it.<ObjectNode>deepCopy().put("note", EDITED));
      job.ask(
          open.vote(new SimulatedOperator(cluster).principal(), true).withArguments(edited),
          _ -> {});
    }

    /** Chooses the earlier result if the request offers one, and otherwise edits the call. */
    private void useEarlier(SimulatedCluster.OpenApproval open) {
      Optional<Long> earlier = open.approval().earlierCalls().stream().findFirst();
      if (earlier.isEmpty()) {
        edit(open);
        return;
      }
      cluster.queue.count("earlier result chosen");
      job.ask(
          new RunInput.Decided(
              open.approval().id(),
              "reject",
              new SimulatedOperator(cluster).principal(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.of(open.approval().number()),
              earlier,
              Optional.empty(),
              Optional.empty()),
          _ -> {});
    }

    private void abandon(Runnable reply) {
      if (program.drifts()
          || hasEnded()
          || job.state().live().values().stream().noneMatch(JobActions::awaitsCaller)) {
        reply.run();
        return;
      }
      cluster.queue.count("action left uncollected");
      cluster.queue.after(
          IDLE.plusHours(1),
          () -> {
            require(
                job.state().phase() instanceof RunPhase.Suspended,
                Violation.Rule.NOTHING_LOST,
                "unfinished-job-quiet",
                "An uncollected action did not suspend its job.");
            reply.run();
          });
    }

    private boolean hasEnded() {
      return !job.rows().isEmpty() && RunViews.status(job.state()).ended();
    }

    @Override
    public boolean settle() {
      if (processes.stream().anyMatch(SimulatedSdkProcess::isAlive)) {
        return false;
      }
      boolean isDone = hasEnded() || processes.stream().anyMatch(SimulatedSdkProcess::hasFinished);
      if (!isDone) {
        start();
      } else if (!hasEnded() && program.drifts()) {
        // No process returns for a call whose arguments only a dead one had.
        job.ask(program.kind().input(new JobRequest.End(), caller, "last", "end"), _ -> {});
      }
      return isDone;
    }

    @Override
    public void onMatched(int step, long call, boolean hasNotice) {
      // With one ID for all calls, a second process or a fault can hide a delivery.
      boolean isAmbiguous =
          program.kind() == JobClientKind.RELEASED_SDK
              && (processes.size() > 1
                  || cluster.queue.counts().keySet().stream()
                      .anyMatch(SimulatedFault.class::isInstance));
      require(
          steps.computeIfAbsent(call, _ -> step) == step || (isAmbiguous && hasNotice),
          Violation.Rule.NOTHING_LOST,
          "job-step-swallowed",
          "Step %d got call %d, which belongs to another step.".formatted(step, call));
    }

    @Override
    public void onExecuted(long call, ActionLease lease) {
      cluster.queue.count("action executed");
      ObjectNode action = program.action().orElseThrow();
      List<ActionLease> earlier = executions.computeIfAbsent(call, _ -> new ArrayList<>());
      boolean mayRepeat =
          action.path("idempotent").asBoolean()
              || earlier.size()
                  <= events(RunEvent.CallResolved.class).filter(it -> it.id() == call).count();
      require(
          mayRepeat
              && earlier.stream()
                  .allMatch(it -> it.attempt() != lease.attempt() && it.key().equals(lease.key())),
          Violation.Rule.NOTHING_TWICE,
          "action-executed-twice",
          lease + " was executed after " + earlier + ".");
      require(
          !action.has("approval") || isApproved(call),
          Violation.Rule.NOTHING_WITHOUT_PERMISSION,
          "action-not-approved",
          lease + " was executed without its approval.");
      if (events(RunEvent.ApprovalDecided.class)
          .anyMatch(it -> it.id() == call && it.arguments().isPresent())) {
        cluster.queue.count("edited action executed");
        require(
            lease.arguments().orElseThrow().path("note").asText().equals(EDITED),
            Violation.Rule.NOTHING_WITHOUT_PERMISSION,
            "action-without-edit",
            lease + " lacks the approver's edit.");
      }
      earlier.add(lease);
    }

    private boolean isApproved(long call) {
      return events(RunEvent.ApprovalDecided.class)
          .anyMatch(it -> it.id() == call && it.vote().decision().equals("approve"));
    }

    private <T> Stream<T> events(Class<T> type) {
      return job.batches().stream()
          .flatMap(it -> it.facts().stream())
          .filter(type::isInstance)
          .map(type::cast);
    }

    private void require(boolean holds, Violation.Rule rule, String name, String story) {
      if (!holds) {
        violations.add(new Violation(rule, name, story + " The program is " + program + "."));
      }
    }

    @Override
    public List<Violation> check(Evidence evidence) {
      if (program.action().isPresent()) {
        events(RunEvent.CallUnknown.class)
            .forEach(
                it ->
                    cluster.queue.count(
                        it.why().contains("in time")
                            ? "action lease expired"
                            : "action with an unknown outcome"));
      }
      List<Long> made =
          events(RunEvent.CallSettled.class)
              .filter(
                  it ->
                      it.outcome() instanceof Outcome.Succeeded
                          && !it.settledBy().equals(JobRequest.JOB))
              .map(RunEvent.CallSettled::id)
              .distinct()
              .toList();
      List<Long> unasked =
          made.stream().filter(it -> !program.drifts() || !isApproved(it)).toList();
      List<Integer> known = unasked.stream().filter(steps::containsKey).map(steps::get).toList();
      require(
          unasked.size() <= program.states().size() && Set.copyOf(known).size() == known.size(),
          Violation.Rule.NOTHING_TWICE,
          "job-step-repeated",
          "The calls %s were made for the steps %s.".formatted(unasked, known));
      require(
          program.action().isEmpty() || executions.keySet().containsAll(made),
          Violation.Rule.NOTHING_LOST,
          "action-never-executed",
          "No process executed one of the successful calls " + made + ".");
      return violations;
    }
  }
}
