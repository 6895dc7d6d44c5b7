package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistoryResources;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.HistorySetup.Recovery;
import io.signalbox.bench.promise.OpenWait;
import io.signalbox.bench.promise.Order;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunReply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Adds guardrails, edits, votes of people who are not entitled, and rules that change while calls
 * wait. Each call that reaches the service must satisfy the rules of the moment at which its run
 * sent it, with its final arguments.
 */
final class PermissionTheme implements Theme {

  private static final List<Integer> THRESHOLDS = List.of(0, 0, 100, 500);
  private static final List<Integer> EDITED_AMOUNTS = List.of(21, 151, 701, 701, 4001);

  /** The people whom the added rules ask. Neither is an administrator. */
  enum Reviewer {
    PRIVACY,
    FINANCE;

    static Optional<Reviewer> of(ApprovalView approval) {
      return Stream.of(values())
          .filter(it -> approval.approvers().contains("role:" + it.role()))
          .findFirst();
    }

    String role() {
      return name().toLowerCase(Locale.ROOT);
    }

    String rule() {
      return OpenWait.OTHER_REVIEW + role();
    }

    Principal principal(SimulatedCluster cluster) {
      return cluster.catalog.authenticate("user:" + role(), Set.of(role()));
    }
  }

  /** The rules that can be added to a tool. */
  enum Control {
    POLICY_ASKS,
    POLICY_DENIES,
    /** The tool's credential is reserved for another tool. */
    CREDENTIAL_RESERVED,
    GUARDRAIL_ASKS,
    GUARDRAIL_BLOCKS,
    GUARDRAIL_HOLDS_RESULT,
    /** A budget that is used up until the faults end, and for which workflows wait. */
    BUDGET_DELAYS
  }

  /** The people who may not decide an approval. */
  enum Outsider {
    /** The caller, who has every role that is asked. */
    REQUESTER,
    /** A person without a role. */
    STRANGER,
    /** A person whom only other approvals ask. */
    OTHER_REVIEWER
  }

  sealed interface Change extends Step.Themed {}

  /** Adds or replaces a rule. A policy applies to the amounts above the threshold. */
  record AddRule(Control control, int tool, int threshold) implements Change {

    boolean covers(Order.Payment payment) {
      return payment.tool() == tool && payment.amount() > threshold;
    }

    @Override
    public boolean mayPrevent(Entrance entrance, Order.Payment payment) {
      return covers(payment)
          && switch (control) {
            case POLICY_DENIES, CREDENTIAL_RESERVED, GUARDRAIL_BLOCKS -> true;
            // A caller that waits for its answer gets the refusal at once.
            case BUDGET_DELAYS -> !entrance.isWorkflow();
            case POLICY_ASKS, GUARDRAIL_ASKS, GUARDRAIL_HOLDS_RESULT -> false;
          };
    }
  }

  record RemoveRule(Control control, int tool) implements Change {}

  record OutsiderVote(int pick, Outsider by, boolean approves) implements Change {}

  @Override
  public History vary(History base, SplittableRandom random) {
    int tool = base.orders().getFirst().payments().getFirst().tool();
    if (base.setup().tools().get(tool).recovery() == Recovery.ASK && random.nextInt(3) > 0) {
      return withRuleDuringUnknownOutcome(base, rule(tool, random));
    }
    List<AddRule> rules = new ArrayList<>();
    if (random.nextBoolean()) {
      rules.add(new AddRule(Control.GUARDRAIL_ASKS, tool, 0));
    }
    if (base.setup().entrance(base.orders().getFirst()).isWorkflow() && random.nextBoolean()) {
      rules.add(new AddRule(Control.BUDGET_DELAYS, tool, 0));
    }
    if (random.nextBoolean()) {
      rules.add(
          random.nextBoolean() ? new AddRule(Control.POLICY_ASKS, tool, 500) : rule(tool, random));
    }
    List<Step> steps = new ArrayList<>(rules);
    if (random.nextInt(5) == 0) {
      steps.add(new Step.FailTool(Step.FailTool.Failure.ERROR_BEFORE_EFFECT));
    }
    if (random.nextInt(6) == 0) {
      steps.add(new Step.Freeze(Step.Freeze.Scope.TOOL, tool));
    }
    for (Step step : base.steps()) {
      steps.add(step);
      if (step instanceof Step.Request && random.nextInt(4) > 0) {
        steps.add(new Step.Pause(1 << random.nextInt(6, 11)));
        switch (random.nextInt(8)) {
          case 0, 1, 2 ->
              steps.add(new Step.Decide(random.nextInt(8), true, pick(EDITED_AMOUNTS, random)));
          case 3 ->
              steps.add(
                  new OutsiderVote(
                      random.nextInt(8),
                      pick(List.of(Outsider.values()), random),
                      random.nextInt(4) > 0));
          default -> {
            if (!rules.isEmpty() && random.nextInt(5) == 0) {
              steps.add(new RemoveRule(pick(rules, random).control(), tool));
            } else {
              rules.add(rule(tool, random));
              steps.add(rules.getLast());
            }
          }
        }
      }
    }
    return base.withSteps(steps);
  }

  /** Few random histories get a call past its other waits and fail it before a rule changes. */
  private static History withRuleDuringUnknownOutcome(History base, AddRule rule) {
    List<Step> steps = new ArrayList<>(base.steps());
    int first =
        (int)
            steps.stream()
                .takeWhile(it -> it.parts().noneMatch(Step.Ask.class::isInstance))
                .count();
    Step pause = new Step.Pause(2000);
    steps.addAll(
        first + 1,
        List.of(pause, new Step.Confirm(0, true), pause, new Step.Decide(0, true, 0), pause, rule));
    steps.add(first, new Step.FailTool(Step.FailTool.Failure.ERROR_BEFORE_EFFECT));
    return base.withSteps(steps);
  }

  private static AddRule rule(int tool, SplittableRandom random) {
    Control control =
        random.nextInt(3) == 0 ? Control.POLICY_ASKS : pick(List.of(Control.values()), random);
    boolean isPolicy = control == Control.POLICY_ASKS || control == Control.POLICY_DENIES;
    return new AddRule(control, tool, isPolicy ? pick(THRESHOLDS, random) : 0);
  }

  private static <T> T pick(List<T> values, SplittableRandom random) {
    return values.get(random.nextInt(values.size()));
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof Change;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    return new RulePlayer(cluster, world.resources());
  }

  private static final class RulePlayer implements Player {
    private final SimulatedCluster cluster;
    private final HistoryResources resources;
    private final Map<String, AddRule> current = new LinkedHashMap<>();

    /** The added rules, by the catalog's version from which they hold. */
    private final NavigableMap<Long, List<AddRule>> versions = new TreeMap<>(Map.of(0L, List.of()));

    RulePlayer(SimulatedCluster cluster, HistoryResources resources) {
      this.cluster = cluster;
      this.resources = resources;
    }

    @Override
    public void handle(Step.Themed step, Consumer<Reply> replyTo) {
      switch ((Change) step) {
        case AddRule it -> change(name(it.control(), it.tool()), Optional.of(it), replyTo);
        case RemoveRule it -> change(name(it.control(), it.tool()), Optional.empty(), replyTo);
        case OutsiderVote it -> vote(it, replyTo);
      }
    }

    @Override
    public boolean settle() {
      for (AddRule it : List.copyOf(current.values())) {
        if (it.control() == Control.BUDGET_DELAYS) {
          change(name(it.control(), it.tool()), Optional.empty(), _ -> {});
        }
      }
      return true;
    }

    private static String name(Control control, int tool) {
      return control.name().toLowerCase(Locale.ROOT).replace('_', '-') + tool;
    }

    private void change(String name, Optional<AddRule> rule, Consumer<Reply> replyTo) {
      cluster.runs().stream()
          .flatMap(it -> RunViews.view(it.id, it.state()).waitingFor().stream())
          .forEach(it -> cluster.queue.count("rule changed during a wait for " + it.kind()));
      current.compute(name, (_, _) -> rule.orElse(null));
      cluster.changeRules(
          catalog -> {
            catalog.remove(name);
            rule.ifPresent(it -> catalog.put(define(name, it)));
          });
      versions.put(cluster.rules().version(), List.copyOf(current.values()));
      cluster.queue.within(1, () -> replyTo.accept(new Reply(Status.ACCEPTED, "", "")));
    }

    private Definition define(String name, AddRule rule) {
      String tool = resources.tool(rule.tool());
      return switch (rule.control()) {
        case POLICY_ASKS -> policy(name, rule, "ask", List.of("role:" + Reviewer.FINANCE.role()));
        case POLICY_DENIES -> policy(name, rule, "deny", List.of());
        case CREDENTIAL_RESERVED -> {
          ObjectNode spec = Json.object().put("credential", tool);
          spec.putArray("tools").add("another");
          yield new Definition("reservation", name, spec);
        }
        case GUARDRAIL_ASKS -> guardrail(name, tool, "arguments", "ask");
        case GUARDRAIL_BLOCKS -> guardrail(name, tool, "arguments", "block");
        case GUARDRAIL_HOLDS_RESULT -> guardrail(name, tool, "result", "ask");
        case BUDGET_DELAYS -> {
          ObjectNode spec = Json.object().put("scope", "tool:" + tool).put("onLimit", "wait");
          spec.putObject("limits").put("calls", 0);
          yield new Definition("budget", name, spec);
        }
      };
    }

    private Definition policy(String name, AddRule added, String effect, List<String> approvers) {
      ObjectNode spec = Json.object();
      ObjectNode rule = spec.putArray("rules").addObject().put("effect", effect);
      rule.put("when", "arguments.amount > " + added.threshold());
      rule.putArray("tools").add(resources.tool(added.tool()));
      approvers.forEach(it -> rule.withArrayProperty("approvers").add(it));
      return new Definition("policy", name, spec);
    }

    private static Definition guardrail(String name, String tool, String stage, String action) {
      ObjectNode spec = Json.object();
      spec.putArray("tools").add(tool);
      spec.putArray("approvers").add("role:" + Reviewer.PRIVACY.role());
      ObjectNode check = spec.putArray("checks").addObject().put("detector", "booking");
      check.put("action", action).putArray("on").add(stage);
      return new Definition("guardrail", name, spec);
    }

    private void vote(OutsiderVote vote, Consumer<Reply> replyTo) {
      List<SimulatedCluster.OpenApproval> all = cluster.openApprovals();
      if (all.isEmpty()) {
        replyTo.accept(Reply.SKIPPED);
        return;
      }
      var open = all.get(vote.pick() % all.size());
      Principal voter =
          switch (vote.by()) {
            case REQUESTER ->
                cluster.catalog.authenticate(
                    open.run().state().startInfo().owner().principal(),
                    Set.of(Role.ADMIN, Reviewer.PRIVACY.role(), Reviewer.FINANCE.role()));
            case STRANGER -> cluster.catalog.authenticate("user:stranger", Set.of());
            case OTHER_REVIEWER ->
                Reviewer.of(open.approval()).equals(Optional.of(Reviewer.PRIVACY))
                    ? Reviewer.FINANCE.principal(cluster)
                    : Reviewer.PRIVACY.principal(cluster);
          };
      RunInput input = open.vote(voter, vote.approves());
      cluster.queue.<RunReply>ask(
          input,
          to -> open.run().ask(input, to),
          it -> replyTo.accept(SimulatedGateway.toReply(open.run().id.id(), it)));
    }

    @Override
    public List<Violation> check(Evidence evidence) {
      List<Violation> found = new ArrayList<>();
      evidence.attempts().stream()
          .filter(it -> it.request() instanceof OutsiderVote && it.isAccepted())
          .forEach(it -> found.add(violation("outsider-decided", it.request() + " was accepted.")));
      for (SimulatedExecutor.ServedCall served : cluster.served) {
        Order.Payment payment = served.payment().orElseThrow();
        boolean isEdited =
            evidence.history().orders().stream().noneMatch(it -> it.payments().contains(payment));
        String kind = served.call().doubted() ? "resent" : isEdited ? "edited" : "sent";
        for (AddRule rule :
            Objects.requireNonNull(versions.floorEntry(served.rulesVersion())).getValue()) {
          if (rule.covers(payment) && !satisfies(served, rule, evidence)) {
            found.add(
                violation(
                    kind + "-against-current-rule",
                    "Attempt %d of %s was sent against %s."
                        .formatted(served.call().attempt(), payment, rule)));
          }
        }
      }
      return found;
    }

    private static boolean satisfies(
        SimulatedExecutor.ServedCall served, AddRule rule, Evidence evidence) {
      return switch (rule.control()) {
        case POLICY_DENIES, CREDENTIAL_RESERVED, GUARDRAIL_BLOCKS -> false;
        case POLICY_ASKS -> isApproved(served, Reviewer.FINANCE, evidence);
        case GUARDRAIL_ASKS -> isApproved(served, Reviewer.PRIVACY, evidence);
        case GUARDRAIL_HOLDS_RESULT, BUDGET_DELAYS -> true;
      };
    }

    private static boolean isApproved(
        SimulatedExecutor.ServedCall served, Reviewer by, Evidence evidence) {
      return evidence.attempts().stream()
          .filter(it -> it.mayPrecede(served.at()) && it.approvedPayment().equals(served.payment()))
          .anyMatch(it -> it.held().orElseThrow().rules().contains(by.rule()));
    }

    private static Violation violation(String name, String story) {
      return new Violation(Violation.Rule.NOTHING_WITHOUT_PERMISSION, name, story);
    }
  }
}
