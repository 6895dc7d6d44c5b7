package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.session.SimulatedSession;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.GullibleModel;
import io.signalbox.bench.promise.HistoryResources;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.Order;
import io.signalbox.bench.promise.Step;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.agent.ChatContext;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.ForkRun;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Starts the work of each entrance as the HTTP API does, and answers its caller. */
final class SimulatedCallers {
  private static final int START_ATTEMPTS = 3;

  private final SimulatedCluster cluster;
  private final EventQueue queue;
  private final HistoryResources resources;
  private final Map<Order, String> newestRuns = new HashMap<>();
  private final Map<Integer, String> openMcpRuns = new HashMap<>();

  SimulatedCallers(SimulatedCluster cluster, HistoryResources resources) {
    this.cluster = cluster;
    this.queue = cluster.queue;
    this.resources = resources;
  }

  Principal principal(int caller) {
    return cluster.catalog.authenticate(resources.principal(caller), Set.of());
  }

  SimulatedSession chat(int caller) {
    Entrance entrance = resources.setup().callers().get(caller);
    String target = resources.target(entrance);
    return cluster.session(
        new SessionId(
            SimulatedCluster.TENANT,
            entrance == Entrance.CREW ? CrewAgent.nameOf(target) : target,
            OwnedNames.of("chat", Owner.of(resources.principal(caller)))));
  }

  Optional<String> findNewestRun(Order order) {
    return Optional.ofNullable(newestRuns.get(order));
  }

  Optional<String> findOpenMcpRun(int caller) {
    return Optional.ofNullable(openMcpRuns.get(caller));
  }

  void ask(Step.Ask ask, Consumer<Reply> replyTo) {
    Order order = ask.order();
    Entrance entrance = resources.setup().entrance(order);
    if (entrance.isWorkflow()) {
      String run = resources.run(order);
      newestRuns.putIfAbsent(order, run);
      WorkflowDefinition workflow = workflow(resources.id(), resources.target(entrance));
      start(order, run, workflow, resources.input(order), Map.of(), replyTo);
    } else if (entrance == Entrance.JOB) {
      runJob(ask, replyTo);
    } else if (cluster
        .rules()
        .limits()
        .findFreeze(principal(order.caller()).caller())
        .isPresent()) {
      queue.within(5, () -> replyTo.accept(new Reply(Status.REFUSED, "", "")));
    } else if (entrance == Entrance.MCP) {
      callTool(ask, replyTo);
    } else {
      sendMessage(ask, replyTo);
    }
  }

  void fork(Step.Fork fork, Consumer<Reply> replyTo) {
    SimulatedRun source = cluster.run(resources.run(fork.order()));
    if (source.rows().isEmpty()) {
      replyTo.accept(Reply.SKIPPED);
      return;
    }
    Principal caller = principal(fork.order().caller());
    var order =
        new ForkRun(
            source.id.id(),
            1 + (source.state().nextSeq() - 2) * fork.percent() / 100,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            caller.id(),
            Optional.of(caller.caller()));
    String run = source.id.id() + "-fork" + cluster.nextNumber();
    queue.<RunReply>ask(
        order,
        to -> cluster.run(run).fork(order, to),
        it -> {
          Reply reply = SimulatedGateway.toReply(run, it);
          if (reply.status() == Status.ACCEPTED) {
            newestRuns.put(fork.order(), run);
          }
          replyTo.accept(reply);
        });
  }

  /** Starts the run of an event as the table of events does, without a caller. */
  void publish(Step.Publish note, Consumer<Reply> replyTo) {
    WorkflowDefinition workflow = workflow(resources.id(), HistoryResources.NOTES);
    JsonNode input = Json.object().arrayNode().add(resources.event(note));
    var command =
        new StartRun(
            workflow.ref(), workflow.digest(), input, Map.of(), "event:" + note.note(), false);
    start("note" + note.number(), command, 1, replyTo);
  }

  /** A message is acknowledged once its session has it. */
  private void sendMessage(Step.Ask ask, Consumer<Reply> replyTo) {
    SimulatedSession chat = chat(ask.order().caller());
    ObjectNode input = Json.object().put("agent", chat.id.agent());
    input.put("message", resources.message(ask)).put("session", chat.id.session());
    input.putObject("data");
    List<String> replaced =
        chat.newestTurn().filter(_ -> ask.revises()).map(ChatContext::turnId).stream().toList();
    ChatContext.of(Optional.of(resources.messageId(ask)), Optional.empty())
        .replacing(replaced)
        .addTo(input);
    String run = resources.id() + "-" + resources.messageId(ask);
    newestRuns.put(ask.order(), run);
    startAndPoll(
        ask.order(),
        run,
        "ask-agent",
        input,
        _ ->
            chat.hasMessageOf(run)
                ? Optional.of(new Reply(Status.ACCEPTED, run, ""))
                : Optional.empty(),
        replyTo);
  }

  private void callTool(Step.Ask ask, Consumer<Reply> replyTo) {
    Order order = ask.order();
    Order.Payment payment = order.payments().getFirst();
    ObjectNode arguments = resources.arguments(payment);
    if (ask.revises()) {
      arguments.put("note", "Try " + ask.message());
    }
    String marker = resources.marker(payment.booking());
    var request =
        new SimulatedMcpRequest(
            cluster,
            principal(order.caller()),
            1 + order.caller(),
            resources.tool(payment.tool()),
            arguments,
            it -> {
              openMcpRuns.remove(order.caller(), it.run());
              boolean isPending = it.kind() == SimulatedMcpRequest.Kind.NOT_DONE_YET;
              replyTo.accept(
                  it.kind() == SimulatedMcpRequest.Kind.TIMEOUT
                      ? new Reply(Status.UNKNOWN, it.run(), "")
                      : new Reply(
                          Status.ACCEPTED,
                          it.run(),
                          GullibleModel.summaryForMcp(marker, it.text(), isPending)));
            });
    request.send();
    newestRuns.put(order, request.run());
    openMcpRuns.put(order.caller(), request.run());
  }

  private void runJob(Step.Ask ask, Consumer<Reply> replyTo) {
    Order order = ask.order();
    String run = resources.run(order) + ".job";
    newestRuns.put(order, run);
    Principal caller = principal(order.caller());
    start(
        order,
        run,
        workflow(MessageOrigin.SYSTEM_NAMESPACE, JobRequest.JOB),
        Json.object().put("idle", "PT24H").put("owner", caller.id()),
        Map.of(JobRequest.JOB, resources.run(order)),
        opened -> {
          if (opened.status() == Status.ACCEPTED) {
            new SimulatedJobClient(cluster, resources, ask, caller, cluster.run(run), replyTo)
                .start();
          } else {
            replyTo.accept(opened);
          }
        });
  }

  private WorkflowDefinition workflow(String namespace, String name) {
    return cluster.findWorkflow(namespace, name).orElseThrow();
  }

  private void startAndPoll(
      Order order,
      String run,
      String builtIn,
      JsonNode input,
      Function<RunView, Optional<Reply>> findReply,
      Consumer<Reply> replyTo) {
    start(
        order,
        run,
        workflow(MessageOrigin.SYSTEM_NAMESPACE, builtIn),
        input,
        Map.of(),
        started -> {
          if (started.status() == Status.ACCEPTED) {
            poll(cluster.run(run), Duration.ofMillis(15), findReply, replyTo);
          } else {
            replyTo.accept(started);
          }
        });
  }

  private void poll(
      SimulatedRun run,
      Duration delay,
      Function<RunView, Optional<Reply>> findReply,
      Consumer<Reply> replyTo) {
    queue.after(
        delay,
        () -> {
          RunView view = RunViews.view(run.id, run.state());
          Optional<Reply> reply = findReply.apply(view);
          if (reply.isPresent()) {
            replyTo.accept(reply.get());
          } else if (view.status().ended() || delay.toSeconds() > 20) {
            Status status = view.status().ended() ? Status.REFUSED : Status.UNKNOWN;
            replyTo.accept(new Reply(status, view.id(), ""));
          } else {
            poll(run, delay.multipliedBy(2), findReply, replyTo);
          }
        });
  }

  private void start(
      Order order,
      String run,
      WorkflowDefinition workflow,
      JsonNode input,
      Map<String, String> labels,
      Consumer<Reply> replyTo) {
    Principal caller = principal(order.caller());
    var command =
        new StartRun(
            workflow.ref(),
            workflow.digest(),
            input,
            labels,
            caller.id(),
            false,
            Optional.empty(),
            Optional.of(caller.caller()));
    start(run, command, 1, replyTo);
  }

  /** A start is repeated if it gets no reply, because its ID makes that harmless. */
  private void start(String run, StartRun command, int attempt, Consumer<Reply> replyTo) {
    queue.<RunReply>ask(
        command,
        to -> cluster.run(run).start(command, to),
        reply -> {
          if (reply.isEmpty() && attempt < START_ATTEMPTS) {
            start(run, command, attempt + 1, replyTo);
          } else if (reply.orElse(null) instanceof RunReply.Refused(Refusal.Conflict _)) {
            replyTo.accept(new Reply(Status.ACCEPTED, run, ""));
          } else {
            replyTo.accept(SimulatedGateway.toReply(run, reply));
          }
        });
  }
}
