package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistoryResources;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.Order;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.SteeredValue;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Has callers confirm steered calls, under a rule that may become stricter while they wait. A call
 * that asks its sender is sent only after their confirmation, and a tool with approvers asks staff.
 * A lookup in a directory never needs a person, however it fails.
 */
final class SteeringTheme implements Theme {
  /** The first team may use every tool whose name begins like that of its first one. */
  private static final String DIRECTORY_SUFFIX = "-pay0-directory";

  /** Gives the tools a directory that is slow, fails and loses answers. */
  record UseDirectory() implements Step.Themed {}

  /**
   * Replaces the taint rule. Under an empty plan, every call after untrusted content is steered.
   */
  record SetTaintRule(String action, boolean hasEmptyPlan) implements Step.Themed {
    @Override
    public boolean mayPrevent(Entrance entrance, Order.Payment payment) {
      return entrance.isChat() && !action.equals("confirm");
    }
  }

  @Override
  public History vary(History base, SplittableRandom random) {
    boolean hasEmptyPlan = random.nextInt(4) > 0;
    List<Step> steps = new ArrayList<>(List.of(new SetTaintRule("confirm", hasEmptyPlan)));
    if (random.nextBoolean()) {
      steps.addFirst(new UseDirectory());
    }
    for (Step step : base.steps()) {
      steps.add(step);
      if (step instanceof Step.Ask && random.nextBoolean()) {
        steps.add(new Step.Pause(1 << random.nextInt(8, 12)));
        steps.add(
            random.nextInt(8) == 0
                ? new SetTaintRule("ask", hasEmptyPlan)
                : new Step.Confirm(random.nextInt(8), random.nextInt(4) > 0));
      }
    }
    return base.withSteps(steps);
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof SetTaintRule || step instanceof UseDirectory;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    return new SteeringPlayer(cluster, world.resources());
  }

  private record SteeringPlayer(SimulatedCluster cluster, HistoryResources resources)
      implements Player {
    @Override
    public void handle(Step.Themed step, Consumer<Reply> replyTo) {
      if (step instanceof SetTaintRule rule) {
        setRule(rule);
      } else {
        cluster.changeRules(this::addDirectory);
      }
      cluster.queue.within(1, () -> replyTo.accept(new Reply(Status.ACCEPTED, "", "")));
    }

    /** The invoice serves as the recipient. */
    private void addDirectory(SimulatedCatalog catalog) {
      String name = resources.id() + DIRECTORY_SUFFIX;
      ObjectNode tool = Json.object().put("kind", "http").put("description", "Finds payees.");
      tool.put("risk", "read").put("onUnknownOutcome", "ask");
      tool.putObject("config").put("method", "post").put("url", resources.serviceUrl());
      tool.putObject("parameters").put("type", "object").putArray("required").add("query");
      catalog.put(new Definition("tool", name, tool));
      cluster.serve(name, call -> lookUp(call.arguments()));
      for (Definition it : resources.definitions()) {
        ObjectNode spec = it.spec().deepCopy();
        if (it.kind().equals("tool")) {
          spec.putObject("taint").putArray("knownRecipients").add("tool:" + name);
          spec.withObject("/taint/arguments").put("invoice", "destination");
        } else if (it.kind().equals("agent") && !spec.path("tools").isEmpty()) {
          spec.withArrayProperty("tools").add(name);
        } else {
          continue;
        }
        catalog.put(new Definition(it.kind(), it.name(), spec));
      }
    }

    private OutsideWorld.ServiceAnswer lookUp(JsonNode query) {
      int status = List.of(200, 200, 500, 0).get(cluster.queue.nextInt(4));
      cluster.queue.count(status == 200 ? "directory answered" : "directory failed");
      JsonNode entries = Json.tree(cluster.queue.nextInt(2) == 0 ? List.of() : List.of(query));
      return new OutsideWorld.ServiceAnswer(
          status, entries, Duration.ofMillis(cluster.queue.nextInt(1000)));
    }

    private void setRule(SetTaintRule rule) {
      ObjectNode spec = Json.object().put("onSteered", rule.action());
      if (rule.hasEmptyPlan()) {
        spec.putObject("plan").putArray("effects");
      }
      cluster.changeRules(it -> it.put(new Definition("taint-rule", "steering", spec)));
    }

    @Override
    public List<Violation> check(Evidence evidence) {
      List<Violation> found = new ArrayList<>();
      for (var run : cluster.runs()) {
        Set<Long> unconfirmed = new HashSet<>();
        Set<Long> lookups = new HashSet<>();
        for (RunEvent event : run.batches().stream().flatMap(it -> it.facts().stream()).toList()) {
          if (event instanceof RunEvent.ToolRequested it && it.tool().endsWith(DIRECTORY_SUFFIX)) {
            lookups.add(it.id());
          } else if (event instanceof RunEvent.CallUnknown it
              && lookups.contains(it.id())
              && it.policy() == OnUnknownOutcome.ASK) {
            found.add(violation("A person was asked about the lookup " + it.key()));
          } else if (event instanceof RunEvent.ToolRequested it
              && it.rule().startsWith(SteeredValue.RULE_PREFIX)) {
            unconfirmed.add(it.id());
            if (!cluster.rules().tool(it.tool()).orElseThrow().approvers().isEmpty()) {
              found.add(
                  violation("The sender was asked in place of the approvers of " + it.tool()));
            }
          } else if (event instanceof RunEvent.CallAnswered it
              && it.answer().equals("confirmed")
              && unconfirmed.remove(it.id())) {
            cluster.queue.count("steered call confirmed");
          } else if (event instanceof RunEvent.CallDispatched it && unconfirmed.contains(it.id())) {
            found.add(violation("The steered call " + it.key() + " was sent unconfirmed"));
          }
        }
      }
      return found;
    }

    private static Violation violation(String story) {
      return new Violation(
          Violation.Rule.NOTHING_WITHOUT_PERMISSION, "steered-not-confirmed", story + ".");
    }
  }
}
