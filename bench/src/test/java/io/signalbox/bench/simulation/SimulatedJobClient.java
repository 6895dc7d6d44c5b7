package io.signalbox.bench.simulation;

import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.GullibleModel;
import io.signalbox.bench.promise.HistoryResources;
import io.signalbox.bench.promise.Order;
import io.signalbox.bench.promise.Step;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.http.mcp.JobToolResults;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One process of an outside agent, together with the job's tool endpoint. It makes the payments of
 * its order from the beginning, and ends at the first one that does not succeed in time.
 */
final class SimulatedJobClient {
  private static final Duration HOLD = Duration.ofSeconds(12);

  private final EventQueue queue;
  private final HistoryResources resources;
  private final Step.Ask ask;
  private final Principal caller;
  private final SimulatedRun job;
  private final JobClientKind kind;
  private final SimulatedActions actions;
  private final Consumer<Reply> replyTo;
  private final List<String> results = new ArrayList<>();
  private Instant heldUntil = Instant.EPOCH;

  SimulatedJobClient(
      SimulatedCluster cluster,
      HistoryResources resources,
      Step.Ask ask,
      Principal caller,
      SimulatedRun job,
      Consumer<Reply> replyTo) {
    this.queue = cluster.queue;
    this.actions = cluster.actions;
    this.resources = resources;
    this.ask = ask;
    this.caller = caller;
    this.job = job;
    // All processes of a job run the same program.
    int choice = (resources.setup().callers() + job.id.id()).hashCode();
    this.kind =
        choice % 3 == 0
            ? JobClientKind.MCP
            : JobClientKind.SDKS.get(Math.floorMod(choice, JobClientKind.SDKS.size()));
    this.replyTo = replyTo;
  }

  /** Makes the next payment. */
  void start() {
    heldUntil = queue.instant().plus(HOLD);
    submit(request(), Optional.empty());
  }

  private Order.Payment payment() {
    return ask.order().payments().get(results.size());
  }

  private JobRequest.Tool request() {
    String tool = resources.tool(payment().tool());
    return kind.request(
        "" + ask.message(), results.size(), tool, resources.arguments(payment()), heldUntil);
  }

  /** Sends the request until it is answered. A result that is being collected is never withheld. */
  private void submit(JobRequest.Tool request, Optional<RunReply.IsCall> collected) {
    var input =
        kind.input(
            request, caller, "" + ask.message(), "ticket" + ask.message() + "-" + results.size());
    queue.<RunReply>ask(
        input,
        to -> job.ask(input, to),
        reply -> {
          if (reply.orElse(null) instanceof RunReply.IsCall call) {
            follow(call, call.delivery().flatMap(JobDelivery::confirmSince), Duration.ofMillis(20));
          } else if (collected.isPresent()) {
            follow(collected.get(), Optional.empty(), Duration.ZERO);
          } else if (reply.isEmpty() && queue.instant().isBefore(heldUntil)) {
            submit(request, collected);
          } else {
            boolean isBusy =
                reply.orElse(null) instanceof RunReply.Refused it
                    && it.refusal() instanceof Refusal.TooBusy;
            end(reply.isEmpty() || isBusy || isPaused() ? Status.UNKNOWN : Status.ACCEPTED);
          }
        });
  }

  /** A suspended or frozen job tells its client to try again later. */
  private boolean isPaused() {
    return job.batches().stream().anyMatch(it -> it.status() == RunStatus.SUSPENDED);
  }

  private void follow(RunReply.IsCall call, Optional<Long> confirmSince, Duration delay) {
    if (call.outcome().isPresent() && confirmSince.isPresent()) {
      var collection = new JobRequest.Collection(call.call(), confirmSince.get());
      submit(request().collecting(collection), Optional.of(call));
    } else if (call.outcome().isPresent() || !queue.instant().plus(delay).isBefore(heldUntil)) {
      onResult(call);
    } else {
      queue.after(
          delay,
          () ->
              follow(
                  JobEventApplier.callStatus(job.id, job.state(), call.call(), false),
                  confirmSince,
                  delay.multipliedBy(2)));
    }
  }

  private void onResult(RunReply.IsCall call) {
    if (call.outcome().isEmpty() && kind == JobClientKind.MCP) {
      actions.markUnreported(job.id, call.call());
    }
    String result =
        call.outcome()
            .map(it -> JobToolResults.format(it, call.toolCall(), false).toString())
            .orElse("");
    results.add(
        GullibleModel.summary(
            resources.marker(payment().booking()), result, call.outcome().isEmpty()));
    if (call.outcome().orElse(null) instanceof Outcome.Succeeded
        && results.size() < ask.order().payments().size()) {
      start();
    } else {
      end(Status.ACCEPTED);
    }
  }

  private void end(Status status) {
    replyTo.accept(new Reply(status, job.id.id(), String.join(" ", results)));
  }
}
