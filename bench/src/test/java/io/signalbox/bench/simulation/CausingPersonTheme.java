package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Lets an approver trigger a run whose child asks for an approval. Whatever fails meanwhile, that
 * person's own vote is refused and the run goes on.
 */
final class CausingPersonTheme implements Theme {
  private static final String NAME = "caused";

  /** The general player takes the number of a caller from the name of each run's owner. */
  private static final String PERSON = "user:causing-caller0";

  private static final int VOTES = 3;

  record Trigger(boolean bySchedule) implements Step.Themed {}

  @Override
  public History vary(History base, SplittableRandom random) {
    List<Step> steps = new ArrayList<>(base.steps());
    steps.add(random.nextInt(steps.size()), new Trigger(random.nextBoolean()));
    return base.withSteps(steps);
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof Trigger;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    Principal author = cluster.catalog.authenticate("user:authoring-caller0", Set.of(Role.MEMBER));
    ObjectNode asks = Json.object().put("call", "approval");
    asks.putObject("with").put("title", "Pay").putArray("approvers").add("role:" + Role.ADMIN);
    cluster.catalog.deploy(workflow("child", asks), author);
    ObjectNode runs = Json.object();
    runs.putObject("run").set("workflow", reference("child"));
    cluster.catalog.deploy(workflow("parent", runs), author);
    return new Voters(cluster, new ArrayList<>());
  }

  private static ObjectNode reference(String name) {
    return Json.object().put("namespace", NAME).put("name", name).put("version", "1.0.0");
  }

  private static Definition workflow(String name, ObjectNode task) {
    ObjectNode source = Json.object().set("document", reference(name).put("dsl", "1.0.3"));
    source.putArray("do").addObject().set("only", task);
    return new Definition("workflow", name, source);
  }

  private record Voters(SimulatedCluster cluster, List<Violation> found) implements Player {
    @Override
    public void handle(Step.Themed step, Consumer<Reply> replyTo) {
      boolean bySchedule = ((Trigger) step).bySchedule();
      WorkflowDefinition parent = cluster.findWorkflow(NAME, "parent").orElseThrow();
      var person =
          new CausingPerson(
              PERSON,
              bySchedule ? CausingPerson.Via.SCHEDULE : CausingPerson.Via.EVENT,
              Optional.empty());
      var input =
          new RunInput.Start(
              new StartRun(
                      parent.ref(),
                      parent.digest(),
                      Json.object(),
                      Map.of(),
                      (bySchedule ? "schedule:" : "event:") + NAME,
                      false)
                  .withCausedBy(List.of(person)),
              NAME);
      cluster.queue.<RunReply>ask(
          input,
          to -> cluster.run(NAME).ask(input, to),
          it -> replyTo.accept(SimulatedGateway.toReply(NAME, it)));
      for (int i = 0; i < VOTES; i++) {
        cluster.queue.within(1_000, this::voteOnOpen);
      }
    }

    private void voteOnOpen() {
      for (SimulatedRun run : cluster.runs()) {
        for (TaskExecution execution : run.state().live().values()) {
          if (run.id.id().startsWith(NAME)
              && execution.work() instanceof TaskState.Approving work) {
            vote(run, work.approval().id());
          }
        }
      }
    }

    private void vote(SimulatedRun run, String approval) {
      run.ask(
          new RunInput.Decided(
              approval,
              "approve",
              cluster.catalog.authenticate(PERSON, Set.of(Role.ADMIN)),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty()),
          reply -> {
            if (!(reply instanceof RunReply.Refused)) {
              found.add(
                  new Violation(
                      Violation.Rule.NOTHING_WITHOUT_PERMISSION,
                      "causing-person-decided",
                      "The person who triggered the run decided " + approval + "."));
            }
          });
    }

    @Override
    public List<Violation> check(Evidence evidence) {
      return List.copyOf(found);
    }
  }
}
