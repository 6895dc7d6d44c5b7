package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A workflow reads the unpaid orders and pays each, itself or in a child run, inside a try that
 * retries. The bank books one order so late that its task times out, and the next attempt finds it
 * at an earlier position. Every question about a repeat is rejected, so no order may arrive under
 * two keys.
 */
final class MovedItemTheme implements Theme {
  private static final String LIST = "h-pay0-unpaid";
  private static final String PAY = "h-pay0-order";
  private static final int ORDERS = 4;
  private static final Duration DELAY = Duration.ofSeconds(25);

  record PayUnpaid(int slowOrder, boolean inChild) implements Step.Themed {}

  @Override
  public History vary(History base, SplittableRandom random) {
    return base.withSteps(
        List.of(
            new PayUnpaid(random.nextInt(ORDERS), random.nextBoolean()), new Step.Pause(15_000)));
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof PayUnpaid;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    return new Bank(
        cluster,
        world,
        history.steps().stream().anyMatch(it -> it instanceof PayUnpaid pay && pay.inChild()));
  }

  private static final class Bank implements Player {
    private final SimulatedCluster cluster;
    private final OutsideWorld world;
    private final Map<Integer, Set<String>> keys = new HashMap<>();
    private final Set<Integer> booked = new HashSet<>();
    private int slowOrder;
    private final boolean inChild;

    Bank(SimulatedCluster cluster, OutsideWorld world, boolean inChild) {
      this.cluster = cluster;
      this.world = world;
      this.inChild = inChild;
      defineTool(LIST, "read");
      defineTool(PAY, "write");
      cluster.serve(LIST, _ -> listUnpaid());
      cluster.serve(PAY, this::pay);
      ObjectNode workflow = newWorkflow("unpaid");
      ObjectNode all = workflow.putArray("do").addObject().putObject("all");
      all.withObject("/catch/retry")
          .put("delay", "PT1S")
          .withObject("/limit/attempt")
          .put("count", 2);
      ArrayNode tasks = all.putArray("try");
      tasks.addObject().putObject("list").put("call", "tool").putObject("with").put("tool", LIST);
      ObjectNode each = tasks.addObject().putObject("each");
      each.putObject("for").put("in", "${ .orders }");
      ObjectNode pay = each.putArray("do").addObject().putObject("pay");
      if (inChild) {
        ObjectNode child = newWorkflow("order");
        callBank(child.putArray("do").addObject().putObject("pay"), "${ .order }");
        cluster.catalog.put(new Definition("workflow", "order", child));
        ObjectNode run = pay.withObject("/run/workflow").put("namespace", "h").put("name", "order");
        run.put("version", "1.0.0").putObject("input").put("order", "${ $item }");
      } else {
        callBank(pay, "${ $item }");
      }
      pay.putObject("timeout").put("after", "PT6S");
      cluster.catalog.put(new Definition("workflow", "unpaid", workflow));
    }

    private static ObjectNode newWorkflow(String name) {
      ObjectNode workflow = Json.object();
      workflow
          .putObject("document")
          .put("dsl", "1.0.3")
          .put("namespace", "h")
          .put("name", name)
          .put("version", "1.0.0");
      return workflow;
    }

    private static void callBank(ObjectNode task, String order) {
      task.put("call", "tool")
          .putObject("with")
          .put("tool", PAY)
          .putObject("arguments")
          .put("order", order);
    }

    private void defineTool(String name, String risk) {
      ObjectNode tool = Json.object().put("kind", "http").put("description", "Calls the bank.");
      tool.put("risk", risk).put("onUnknownOutcome", "idempotent").put("timeout", "PT1M");
      tool.putObject("config").put("method", "post").put("url", "http://127.0.0.1:1");
      cluster.catalog.put(new Definition("tool", name, tool));
    }

    private OutsideWorld.ServiceAnswer listUnpaid() {
      ObjectNode body = Json.object();
      ArrayNode unpaid = body.putArray("orders");
      IntStream.range(0, ORDERS).filter(it -> !booked.contains(it)).forEach(unpaid::add);
      return new OutsideWorld.ServiceAnswer(200, body, Duration.ZERO);
    }

    private OutsideWorld.ServiceAnswer pay(Perform call) {
      int order = call.arguments().path("order").asInt();
      keys.computeIfAbsent(order, _ -> new LinkedHashSet<>()).add(call.key());
      world.recordEffect(call.key());
      if (order != slowOrder) {
        booked.add(order);
        return new OutsideWorld.ServiceAnswer(200, Json.object(), Duration.ZERO);
      }
      slowOrder = -1;
      cluster.queue.count("an order is booked late");
      cluster.queue.after(DELAY, () -> booked.add(order));
      return new OutsideWorld.ServiceAnswer(200, Json.object(), DELAY);
    }

    @Override
    public void handle(Step.Themed step, Consumer<Evidence.Reply> replyTo) {
      slowOrder = ((PayUnpaid) step).slowOrder();
      Principal caller = cluster.catalog.authenticate(world.resources().principal(0), Set.of());
      new SimulatedMcpRequest(cluster, caller, 1, "workflow.h.unpaid", Json.object(), _ -> {})
          .send();
      replyTo.accept(new Evidence.Reply(Evidence.Status.ACCEPTED, "", ""));
    }

    @Override
    public boolean settle() {
      Principal voter =
          cluster.catalog.authenticate(SimulatedGateway.ADMINISTRATOR, Set.of("admin"));
      var open = cluster.openApprovals();
      open.forEach(it -> it.run().ask(it.vote(voter, false), _ -> {}));
      return open.isEmpty();
    }

    /**
     * A retry starts a child afresh, which sends the completed writes of the old one again. That
     * includes a write whose outcome was unknown only until that child completed, and one that a
     * child took over and completed after its task had timed out.
     */
    private boolean bindsRetry(String key) {
      boolean wasUnknown =
          facts(it -> !isCompleted(it))
              .anyMatch(it -> it instanceof RunEvent.CallUnknown call && call.key().equals(key));
      boolean wasCompletedLate =
          facts(it -> isCompleted(it) && wasReleased(it))
              .anyMatch(it -> it instanceof RunEvent.CallSettled call && call.key().equals(key));
      return !inChild || (wasUnknown && !wasCompletedLate);
    }

    private static boolean isCompleted(SimulatedRun run) {
      return run.state().phase() instanceof RunPhase.Completed;
    }

    private boolean wasReleased(SimulatedRun child) {
      return facts(_ -> true)
          .anyMatch(
              it -> it instanceof RunEvent.ChildReleased end && end.run().equals(child.id.id()));
    }

    private Stream<RunEvent> facts(Predicate<SimulatedRun> runs) {
      return cluster.runs().stream()
          .filter(runs)
          .flatMap(it -> it.batches().stream())
          .flatMap(it -> it.facts().stream());
    }

    @Override
    public List<Violation> check(Evidence evidence) {
      List<Violation> found = new ArrayList<>();
      boolean wasApproved =
          cluster.runs().stream()
              .flatMap(it -> it.batches().stream())
              .flatMap(it -> it.facts().stream())
              .anyMatch(
                  it ->
                      it instanceof RunEvent.ApprovalDecided vote
                          && vote.vote().decision().equals("approve"));
      keys.forEach(
          (order, used) -> {
            if (!wasApproved && used.stream().limit(used.size() - 1L).anyMatch(this::bindsRetry)) {
              found.add(
                  new Violation(
                      Violation.Rule.NOTHING_TWICE,
                      "moved-item-repeated",
                      "Order %d has the keys %s.".formatted(order, used)));
            }
          });
      return found;
    }
  }
}
