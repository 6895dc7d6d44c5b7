package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.mcp.McpRequestDecider;
import io.signalbox.http.mcp.McpRequestDecider.Decision;
import io.signalbox.http.mcp.McpTurnWaiter;
import io.signalbox.http.runs.SingleTaskRunner;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.action.McpRequestLog;
import io.signalbox.protocol.action.McpRequestLog.Ending;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.runtime.catalog.ReviewedWrites;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One tool call at the MCP endpoint. The decisions are those of the real handler, and this class
 * stands in for its thread and its connection.
 */
final class SimulatedMcpRequest {
  private static final Duration GATEWAY_TIMEOUT = Duration.ofSeconds(20);
  private static final String WORKFLOW_PREFIX = "workflow.";

  private final SimulatedCluster cluster;
  private final Principal caller;
  private final JsonNode arguments;
  private final McpRequestLog.Request request;
  private final McpRequestDecider decider;
  private final Consumer<Response> client;
  private String run;
  private boolean isConnected = true;
  private boolean isServed = true;
  private boolean isCancelled;
  private boolean isWaiting = true;

  /** What a client can tell from a response. */
  enum Kind {
    SUCCESS,
    FAILURE,
    /** An earlier call's success, which a later write may have undone. */
    OUTDATED,
    NOT_SENT,
    NOT_DONE_YET,
    TIMEOUT
  }

  /** A response from this run, which may say that it is an earlier call's. */
  record Response(Kind kind, String run, String text, boolean labelled) {}

  /** Prepares a call. The sessions are numbered from 1, and 0 stands for a stateless client. */
  SimulatedMcpRequest(
      SimulatedCluster cluster,
      Principal caller,
      int session,
      String tool,
      JsonNode arguments,
      Consumer<Response> client) {
    this.cluster = cluster;
    this.caller = caller;
    this.arguments = arguments;
    this.client = client;
    long number = cluster.nextNumber();
    this.run = "mcp-%08x%024x.%d".formatted(session, session == 0 ? number : 0, number);
    this.request =
        new McpRequestLog.Request(
            new RunId(SimulatedCluster.TENANT, run),
            caller.owner(),
            tool,
            OwnedNames.key(caller.owner()) + tool + arguments,
            tool.startsWith(WORKFLOW_PREFIX));
    this.decider =
        new McpRequestDecider(
            cluster.actions,
            request,
            this::findRun,
            () -> ReviewedWrites.cover(workflow(), cluster.rules(), cluster.queue.instant()));
  }

  String ownRun() {
    return request.run().id();
  }

  /** Returns the run from which the request is answered. */
  String run() {
    return run;
  }

  void send() {
    awaitTurn(new McpTurnWaiter(decider, cluster.queue.instant()));
  }

  private void awaitTurn(McpTurnWaiter waiter) {
    if (!isServed) {
      return;
    }
    switch (waiter.poll(cluster.queue.instant())) {
      case McpTurnWaiter.Turn.Go _ -> decide();
      case McpTurnWaiter.Turn.Wait(Duration pause) when pause.isZero() -> awaitTurn(waiter);
      case McpTurnWaiter.Turn.Wait(Duration pause) -> {
        cluster.queue.count("an MCP request waits for its turn");
        cluster.queue.after(pause, () -> awaitTurn(waiter));
      }
      case McpTurnWaiter.Turn.Dropped _ -> {
        cluster.queue.count("an MCP request loses its turn");
        respond(Kind.NOT_SENT, "", false);
      }
    }
  }

  /** Returns whether the request has not had its turn. */
  boolean isWaiting() {
    return isWaiting;
  }

  private void decide() {
    isWaiting = false;
    switch (decider.decide(cluster.queue.instant())) {
      case Decision.Start(boolean mayRepeat) -> start(mayRepeat);
      case Decision.Follow(RunView earlier) -> {
        run = earlier.id();
        poll(Duration.ofMillis(15));
      }
      case Decision.Refuse(JsonNode result) ->
          cluster.queue.within(15, () -> respond(Kind.NOT_SENT, result.toString(), false));
    }
  }

  void disconnect() {
    isConnected = false;
    end(Ending.DISCONNECTED);
  }

  /** Ends the request without any note, as the death of its HTTP node does. */
  void kill() {
    isServed = false;
  }

  /** Cancels the request, whose response the client then ignores. */
  void cancel(Runnable acknowledged) {
    isCancelled = true;
    RunInput cancel = SimulatedGateway.control(RunCommand.Verb.CANCEL, caller.id());
    cluster.queue.<RunReply>ask(
        cancel,
        to -> cluster.run(ownRun()).ask(cancel, to),
        _ -> {
          end(Ending.ABANDONED);
          acknowledged.run();
        });
  }

  private WorkflowDefinition workflow() {
    List<String> name =
        request.indirect()
            ? Splitter.on('.').splitToList(request.tool().substring(WORKFLOW_PREFIX.length()))
            : List.of(MessageOrigin.SYSTEM_NAMESPACE, "call-tool");
    return cluster.findWorkflow(name.getFirst(), name.getLast()).orElseThrow();
  }

  private void start(boolean mayRepeat) {
    WorkflowDefinition workflow = workflow();
    JsonNode input =
        request.indirect()
            ? arguments
            : Json.object().put("tool", request.tool()).set("arguments", arguments);
    var labels =
        new HashMap<>(
            Map.of(
                ReservedLabels.MCP_OWNER,
                caller.id(),
                ReservedLabels.MCP_TOOL,
                request.tool(),
                ReservedLabels.MCP_REQUESTED,
                Long.toString(cluster.queue.millis())));
    if (mayRepeat) {
      labels.put(ReservedLabels.MCP_MAY_REPEAT, "true");
    }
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
    cluster.queue.<RunReply>ask(
        command,
        to -> cluster.run(run).start(command, to),
        reply -> poll(reply.isPresent() ? Duration.ofMillis(15) : GATEWAY_TIMEOUT));
  }

  private void poll(Duration delay) {
    if (delay.compareTo(GATEWAY_TIMEOUT) < 0) {
      cluster.queue.after(
          delay,
          () ->
              findRun(run)
                  .filter(
                      view ->
                          isServed
                              && (view.status().ended()
                                  || view.waitingFor().stream()
                                      .anyMatch(it -> !it.kind().equals("timer"))))
                  .ifPresentOrElse(this::respond, () -> poll(delay.multipliedBy(2))));
    } else if (isServed) {
      // The real lookup of a run that has not started waits behind its start, and times out too.
      findRun(run).ifPresentOrElse(_ -> decider.onFailure(), () -> end(Ending.ABANDONED));
      respond(Kind.TIMEOUT, "", false);
    }
  }

  private void respond(RunView view) {
    decider.onResponse(view);
    JsonNode response = decider.label(Json.object().set("result", Json.object()), view);
    boolean isLabelled = response.at("/result/_meta").has(McpRequestDecider.EARLIER_RESULT);
    if (!view.status().ended()) {
      respond(Kind.NOT_DONE_YET, "", isLabelled);
    } else if (view.status() == RunStatus.COMPLETED) {
      Kind kind = response.at("/result/isError").asBoolean() ? Kind.OUTDATED : Kind.SUCCESS;
      respond(kind, view.output().map(JsonNode::toString).orElse(""), isLabelled);
    } else {
      ProblemException problem = SingleTaskRunner.toProblem(view);
      boolean isNotice = problem.errorCodeId().equals(ErrorCode.ACTION_UNREPORTED.id());
      respond(isNotice ? Kind.NOT_SENT : Kind.FAILURE, problem.detail(), isLabelled);
    }
  }

  private void respond(Kind kind, String text, boolean isLabelled) {
    if (isServed && kind != Kind.TIMEOUT) {
      end(McpRequestDecider.endingOf(isCancelled, !isConnected));
    }
    if (isServed && isConnected) {
      client.accept(new Response(kind, run, text, isLabelled));
    }
  }

  private void end(Ending ending) {
    cluster.actions.mcpRequests().end(request.run(), ending);
  }

  private Optional<RunView> findRun(String id) {
    return Optional.of(cluster.run(id))
        .filter(it -> !it.rows().isEmpty())
        .map(it -> RunViews.view(it.id, it.state()));
  }
}
