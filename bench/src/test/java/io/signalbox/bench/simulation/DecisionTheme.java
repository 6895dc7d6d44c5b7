package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistorySetup;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.run.RunCommand.Handling;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.Usage;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Plays a refund while people vote, edit, delegate, correct and retry, and while its tool, its
 * approvers, its quorum and its grants change. {@link DecisionRule} judges each decision of the
 * run.
 */
record DecisionTheme() implements Theme {
  /** Stands for a success that is answered only after the task's timeout. */
  static final int SLOW = 1;

  sealed interface DecisionStep extends Step.Themed {}

  /** Starts the run. The service gives these answers first, and then succeeds. */
  record StartRefund(RefundWorkflow workflow, RefundRules rules, List<Integer> statuses)
      implements DecisionStep {}

  record TightenRules(RefundRules.Tightening how) implements DecisionStep {}

  record RemoveApprovers() implements DecisionStep {}

  record ChangeRules(int seed) implements DecisionStep {}

  /** Sends every kind of vote, claim, delegation and migration that must be refused now. */
  record TryForbidden() implements DecisionStep {}

  /**
   * Does what the run waits for: it answers an approval, resolves an outcome, lifts a freeze or
   * retries.
   *
   * @param pick chooses among the entitled people and among the resolutions
   * @param amount the amount of an edit, which no other step has
   */
  record Attend(Answer answer, Repair repair, int pick, int amount) implements DecisionStep {}

  enum Answer {
    APPROVE,
    APPROVE_SAME_ARGUMENTS,
    APPROVE_AT_EXPIRY,
    EDIT,
    REJECT,
    CLAIM,
    RELEASE,
    DELEGATE
  }

  enum Repair {
    RETRY,
    RETRY_OUTER_TASK,
    CORRECT,
    /** Retries after the rules have stopped asking anybody. */
    RETRY_UNGUARDED
  }

  @Override
  public History vary(History base, SplittableRandom random) {
    List<Step> steps = new ArrayList<>();
    RefundOpenings.of(random).forEach(it -> steps.addAll(List.of(it, new Step.Pause(200))));
    for (int left = random.nextInt(6, 20); left > 0; left--) {
      steps.add(new Step.Pause(random.nextInt(6) == 0 ? 2 : 200));
      steps.add(
          switch (random.nextInt(20)) {
            case 0, 1, 2, 3 -> new ChangeRules(random.nextInt(1000));
            case 4, 5, 6 -> new TryForbidden();
            case 7 -> new Step.Idle(21);
            case 8 -> new Step.Race(attend(random, 2 * left), attend(random, 2 * left + 1));
            default -> attend(random, 2 * left);
          });
      if (steps.getLast() instanceof Attend && random.nextInt(4) == 0) {
        // Rules that change right after a vote or a delegation must reach it.
        steps.addAll(
            List.of(new Step.Pause(50), new ChangeRules(random.nextInt(1000)), new TryForbidden()));
      }
    }
    // The general orders are left out, so their tools and agents need not be stored.
    return new History(
        base.seed(),
        new HistorySetup(
            List.of(Entrance.JOB), List.of(), base.setup().whenBusy(), OptionalInt.empty()),
        steps);
  }

  static Attend attend(SplittableRandom random, int number) {
    List<Answer> answers =
        random.nextBoolean()
            ? List.of(Answer.values())
            : List.of(Answer.APPROVE, Answer.APPROVE, Answer.EDIT, Answer.EDIT, Answer.REJECT);
    return new Attend(
        answers.get(random.nextInt(answers.size())),
        Repair.values()[random.nextInt(Repair.values().length)],
        random.nextInt(60),
        (random.nextBoolean() ? 0 : 500) + number);
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof DecisionStep;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    // A shrunk history may have lost its start, and then no step finds a run.
    var random = new SplittableRandom(0);
    return new Office(
        cluster,
        history.steps().getFirst() instanceof StartRefund it
            ? it
            : new StartRefund(RefundWorkflow.of(random), RefundRules.of(random), List.of()));
  }

  /** The people, the agent's model and the service. */
  private static final class Office implements Player {
    private static final Optional<String> REASON = Optional.of("I have checked it.");

    private final SimulatedCluster cluster;
    private final SimulatedRun run;
    private final RefundWorkflow workflow;
    private final DecisionRule rule;
    private final Deque<Integer> statuses;
    private RefundRules rules;
    private int repairsLeft = 2;
    private boolean hasModelFailed;
    private Optional<JsonNode> lastSent = Optional.empty();

    Office(SimulatedCluster cluster, StartRefund start) {
      this.cluster = cluster;
      this.run = cluster.run(RefundWorkflow.NAME);
      this.workflow = start.workflow();
      this.rules = start.rules();
      this.statuses = new ArrayDeque<>(start.statuses());
      this.rule = new DecisionRule(workflow, rules, cluster.queue, cluster.catalog.hasSafeDefaults);
      cluster.observers.add(rule::read);
      cluster.serve(workflow.isHttp() ? SimulatedExecutor.HTTP : RefundRules.TOOL, this::refund);
      cluster.provider.script(RefundWorkflow.NAME, this::reply);
      cluster.catalog.ignoreTaint();
      store(rules);
    }

    private OutsideWorld.ServiceAnswer refund(Perform call) {
      rule.onReceived(call);
      lastSent = Optional.of(call.arguments());
      int status = statuses.isEmpty() ? 200 : statuses.remove();
      return new OutsideWorld.ServiceAnswer(
          status == SLOW ? 200 : status,
          Json.object().put("receipt", call.key()),
          status == SLOW ? RefundWorkflow.TIMEOUT.plusSeconds(5) : Duration.ZERO);
    }

    /** The model fails after its first call and after each failed one, so its task is retried. */
    private ModelAnswer reply(ModelRequest request) {
      if (request.scriptInputs().path(ModelRequest.REPLIES).asInt() == 0) {
        JsonNode data = request.scriptInputs().path("data");
        boolean adopts = workflow.traits().contains(RefundWorkflow.Trait.ADOPTS_EDIT);
        var call =
            new ModelAnswer.Call(
                "",
                RefundRules.TOOL,
                lastSent
                    .filter(it -> adopts && it.path("order").equals(data.path("order")))
                    .orElse(data));
        return new ModelAnswer.ToolCalls("", List.of(call), Json.object(), Usage.NONE);
      }
      if (request.messages().getLast() instanceof PromptMessage.Tool it && !it.failed()) {
        var asked = (PromptMessage.Agent) request.messages().get(request.messages().size() - 2);
        rule.onAgentTold(asked.calls().getFirst().arguments(), it.textWithNotice());
      }
      boolean fails =
          !hasModelFailed
              || (request.messages().getLast() instanceof PromptMessage.Tool it && it.failed());
      hasModelFailed = true;
      return fails
          ? new ModelAnswer.Failed(400, "The provider has a problem.")
          : new ModelAnswer.Text("Done.", Json.object(), Usage.NONE);
    }

    @Override
    public void handle(Step.Themed step, Consumer<Reply> replyTo) {
      Duration wait = Duration.ZERO;
      switch ((DecisionStep) step) {
        case StartRefund _ -> start();
        case ChangeRules it -> store(rules.change(new SplittableRandom(it.seed())));
        case TightenRules it -> store(rules.tighten(it.how()));
        case RemoveApprovers _ -> store(rules.withoutApprovers());
        case TryForbidden _ -> {
          tryToCorrectWaitingCall();
          rule.latestBallot().ifPresent(this::tryForbidden);
        }
        case Attend it -> wait = attend(it);
      }
      cluster.queue.after(wait, () -> replyTo.accept(new Reply(Status.ACCEPTED, "", "")));
    }

    private void start() {
      WorkflowDefinition first = deploy(RefundWorkflow.FIRST);
      Principal requester = cluster.catalog.authenticate(Voter.REQUESTER.id, Set.of(Role.ADMIN));
      var cause =
          new CausingPerson(Voter.CAUSING_PERSON.id, CausingPerson.Via.EVENT, Optional.empty());
      Caller caller = requester.caller().withOwner(requester.owner().withCausedBy(List.of(cause)));
      run.start(
          new StartRun(
              first.ref(),
              first.digest(),
              Json.object(),
              Map.of(ReservedLabels.MCP_TOOL, RefundWorkflow.NAME),
              Voter.REQUESTER.id,
              false,
              Optional.empty(),
              Optional.of(caller)),
          _ -> {});
    }

    private WorkflowDefinition deploy(String version) {
      workflow.definitions(version).forEach(cluster.catalog::put);
      return cluster.findWorkflow(RefundWorkflow.NAME, RefundWorkflow.NAME, version).orElseThrow();
    }

    private void store(RefundRules next) {
      rules = next;
      cluster.queue.note(next::toString);
      cluster.changeRules(it -> next.storeIn(it, workflow, cluster.queue.instant()));
      rule.onRulesChanged(cluster.rules().version(), next);
    }

    /** Returns how long the history waits afterwards. */
    private Duration attend(Attend step) {
      Optional<Ballot> open = rule.latestBallot().filter(it -> it.isOpen);
      if (run.state().phase() instanceof RunPhase.Faulted) {
        repair(step.repair());
      } else if (open.isPresent()) {
        return answer(open.get(), step);
      } else if (rules.isFrozen()) {
        // An approved call that has waited must meet the rules of the moment at which it is sent.
        store(
            (step.pick() % 3 == 0 ? rules : rules.change(new SplittableRandom(step.pick())))
                .withFreeze(false));
        return Duration.ofSeconds(5);
      } else if (!resolve(List.of("retry", "failed", "succeeded").get(step.pick() % 3))) {
        return Duration.ofSeconds(11);
      }
      return Duration.ZERO;
    }

    private void repair(Repair repair) {
      var retry =
          new RunInput.Control(
              Verb.RETRY,
              Voter.REQUESTER.id,
              Optional.empty(),
              Optional.of("/do/0/outer").filter(_ -> repair == Repair.RETRY_OUTER_TASK));
      if (repair == Repair.RETRY_UNGUARDED) {
        store(rules.withoutApprovers());
      }
      if (repair == Repair.CORRECT) {
        run.migrate(
            deploy(RefundWorkflow.CORRECTED), Voter.REQUESTER.id, _ -> run.ask(retry, _ -> {}));
      } else {
        run.ask(retry, _ -> {});
      }
    }

    private boolean resolve(String outcome) {
      for (SimulatedRun asking : cluster.runs()) {
        for (TaskExecution it : asking.state().live().values()) {
          if (it.work().sentCall() instanceof TaskState.Calling call
              && call.stage() == TaskState.Stage.ASKING) {
            asking.ask(
                new RunInput.Resolved(
                    it.task(),
                    Optional.of(call.key()),
                    outcome,
                    Optional.empty(),
                    REASON.orElseThrow(),
                    Voter.ADMINISTRATOR.id),
                _ -> {});
            return true;
          }
        }
      }
      return false;
    }

    private List<Voter> findEntitled(Ballot ballot) {
      return Voter.ofTheme().stream()
          .filter(it -> !rule.forbids(vote(ballot, it, "approve")))
          .toList();
    }

    private Duration answer(Ballot ballot, Attend step) {
      List<Voter> entitled = findEntitled(ballot);
      if (entitled.isEmpty()) {
        return Ballot.ESCALATION;
      }
      Voter by =
          entitled.contains(Voter.GUEST) && step.pick() < 30
              ? Voter.GUEST
              : entitled.get(step.pick() % entitled.size());
      RunInput.Decided approval = vote(ballot, by, "approve");
      RunInput input =
          switch (step.answer()) {
            case APPROVE, APPROVE_AT_EXPIRY -> approval;
            case APPROVE_SAME_ARGUMENTS ->
                approval.withArguments(
                    ballot.arguments.filter(_ -> ballot.editable != Ballot.Editable.NOTHING));
            case EDIT ->
                ballot.editable == Ballot.Editable.NOTHING
                    ? approval
                    : edit(ballot, approval, "amount", step.amount());
            case REJECT -> vote(ballot, by, "reject");
            case CLAIM -> action(ballot, by, Handling.CLAIM, Optional.empty());
            case RELEASE -> action(ballot, by, Handling.RELEASE, Optional.empty());
            case DELEGATE ->
                action(
                    ballot,
                    by,
                    Handling.DELEGATE,
                    Optional.of(step.pick() < 45 ? Voter.GUEST : Voter.SECOND_CLERK));
          };
      if (step.answer() == Answer.APPROVE_AT_EXPIRY && ballot.terms.isTimed()) {
        Duration wait =
            Duration.between(cluster.queue.instant(), ballot.requestedAt.plus(Ballot.EXPIRY));
        cluster.queue.after(wait, () -> deliver(ballot, input));
        return wait;
      }
      cluster.queue.send(input, () -> deliver(ballot, input));
      return Duration.ZERO;
    }

    /** A call that waits would keep its old amount, so its run must refuse the correction. */
    private void tryToCorrectWaitingCall() {
      if (!workflow.correctsOwnCall()
          || run.state().begun().stream()
              .noneMatch(it -> it.workflow().version().equals(RefundWorkflow.FIRST))) {
        return;
      }
      boolean asks =
          rule.latestBallot().filter(it -> it.isOpen && it.run.equals(run.id.id())).isPresent();
      boolean holdsWrite =
          !workflow.traits().contains(RefundWorkflow.Trait.READS)
              && run.state().live().values().stream()
                  .anyMatch(it -> it.work() instanceof TaskState.Held held && held.attempt() == 0);
      if (asks || holdsWrite) {
        run.migrate(
            deploy(RefundWorkflow.CORRECTED),
            Voter.REQUESTER.id,
            it -> rule.onWaitingCallCorrected(asks ? "an open request" : "a held write", it));
      }
    }

    private void tryForbidden(Ballot ballot) {
      List<RunInput> inputs = new ArrayList<>();
      for (Voter by : ballot.isOpen ? Voter.ofTheme() : List.of(Voter.THIRD_CLERK)) {
        inputs.add(vote(ballot, by, cluster.queue.nextInt(3) == 0 ? "reject" : "approve"));
        Handling handling =
            List.of(Handling.values()).get(cluster.queue.nextInt(Handling.values().length));
        inputs.add(
            action(
                ballot,
                by,
                handling,
                Optional.of(Voter.MANAGER).filter(_ -> handling == Handling.DELEGATE)));
      }
      findEntitled(ballot).stream()
          .findFirst()
          .ifPresent(by -> inputs.addAll(flawedInputs(ballot, by)));
      inputs.stream().filter(rule::forbids).forEach(it -> deliver(ballot, it));
    }

    private List<RunInput> flawedInputs(Ballot ballot, Voter by) {
      RunInput.Decided approval = vote(ballot, by, "approve");
      String id = approval.approvalId();
      // A ceiling that forbids an edit of the order may be lifted before the vote arrives.
      boolean hasFixedOrder = ballot.editable != Ballot.Editable.EVERYTHING;
      return List.of(
          vote(ballot, by, "abstain"),
          new RunInput.Decided(id, "approve", by.principal(), Optional.empty()),
          new RunInput.Decided(id, "reject", by.principal(), Optional.of(" ")),
          new RunInput.Decided(
              id,
              "approve",
              by.principal(),
              REASON,
              Optional.empty(),
              Optional.of("another hash"),
              Optional.empty()),
          new RunInput.Decided(
              id,
              "approve",
              by.principal(),
              REASON,
              Optional.empty(),
              ballot.hash,
              Optional.empty(),
              Optional.of(ballot.requestedAt.minusSeconds(1))),
          edit(ballot, approval, "amount", "much"),
          edit(ballot, approval, "amount", RefundRules.CEILING + 1),
          edit(ballot, approval, "amount", 1),
          hasFixedOrder ? edit(ballot, approval, "order", "another") : approval,
          hasFixedOrder ? edit(ballot, approval, "account", "another") : approval,
          approval.withArguments(
              ballot
                  .arguments
                  .filter(_ -> hasFixedOrder)
                  .map(it -> it.<ObjectNode>deepCopy().without("order"))),
          edit(ballot, vote(ballot, by, "reject"), "amount", 1),
          action(ballot, by, Handling.DELEGATE, Optional.of(by)),
          action(ballot, by, Handling.DELEGATE, Optional.of(Voter.REQUESTER)),
          action(ballot, by, Handling.DELEGATE, Optional.of(Voter.OWNER)));
    }

    private void deliver(Ballot ballot, RunInput input) {
      cluster.run(ballot.run).ask(input, _ -> {});
    }

    private static RunInput.Decided vote(Ballot ballot, Voter by, String decision) {
      return new RunInput.Decided(
          ballot.request.approvalId(),
          decision,
          by.principal(),
          REASON,
          Optional.empty(),
          ballot.hash,
          Optional.empty(),
          Optional.of(ballot.requestedAt));
    }

    private static RunInput edit(Ballot ballot, RunInput.Decided vote, String field, Object value) {
      ObjectNode arguments = ballot.arguments.orElseGet(Json::object).deepCopy();
      return vote.withArguments(Optional.of(arguments.set(field, Json.tree(value))));
    }

    private static RunInput action(Ballot ballot, Voter by, Handling handling, Optional<Voter> to) {
      return new RunInput.Handled(
          ballot.request.approvalId(),
          handling,
          by.principal(),
          to.map(it -> it.id),
          Optional.empty());
    }

    @Override
    public boolean settle() {
      if (rules.isFrozen()) {
        store(rules.withFreeze(false));
      }
      if (run.state().phase() instanceof RunPhase.Faulted && repairsLeft-- > 0) {
        repair(Repair.CORRECT);
        return false;
      }
      Optional<Ballot> open = rule.latestBallot().filter(it -> it.isOpen);
      // A request whose rule was deleted names its new approvers when its run next wakes.
      open.filter(it -> !it.statedUnder.equals(rules))
          .ifPresent(it -> deliver(it, new RunInput.Tick()));
      if (rule.violation().isPresent()
          || open.filter(it -> findEntitled(it).isEmpty()).isPresent()) {
        // The quorum may exceed the number of approvers.
        run.ask(SimulatedGateway.control(Verb.CANCEL, Voter.REQUESTER.id), _ -> {});
      } else {
        open.ifPresent(it -> deliver(it, vote(it, findEntitled(it).getFirst(), "approve")));
      }
      return true;
    }

    @Override
    public List<Violation> check(Evidence evidence) {
      return rule.violation().stream().toList();
    }
  }
}
