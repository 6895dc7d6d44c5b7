package io.signalbox.http.runs;

import io.signalbox.http.core.ModuleClient;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.calllog.AdoptCall;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.support.cluster.FreshEntityIds;
import io.signalbox.protocol.support.cluster.LocalShards;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.StageFailures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.pattern.Patterns;

/** Sends commands to run entities anywhere in the cluster. */
public record RunEntityClient(ActorSystem<?> system, BlobStore blobs, Duration timeout) {
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  /** Returns a client for the sessions to which runs send their messages. */
  public AgentSessionClient sessions() {
    return new AgentSessionClient(system, timeout);
  }

  /**
   * Generates the ID of a new run and registers it as having no stored events yet.
   *
   * @param preferLocal whether the run should live on this node; other runs are spread over the
   *     cluster
   */
  public RunId newRunId(Supplier<RunId> idGenerator, boolean preferLocal) {
    LocalShards shards = LocalShards.of(Adapter.toClassic(system));
    RunId run =
        preferLocal
            ? shards.pickLocalId(idGenerator, Cluster.get(system).state().members().size())
            : idGenerator.get();
    FreshEntityIds freshIds = FreshEntityIds.of(Adapter.toClassic(system));
    shards
        .findShard(run)
        .ifPresent(it -> freshIds.add(RunCommand.KEY.name() + "|" + run.text(), it));
    return run;
  }

  /** Sends a command whose reply is the run. */
  public CompletionStage<RunView> ask(RunId run, Function<ActorRef<RunReply>, RunCommand> command) {
    return clientFor(run).ask(RunReply.Is.class, command).thenApply(RunReply.Is::run);
  }

  /** Sends a command whose reply is only an acknowledgement. */
  public CompletionStage<RunReply.Done> askDone(
      RunId run, Function<ActorRef<RunReply>, RunCommand> command) {
    return clientFor(run).ask(RunReply.Done.class, command);
  }

  /**
   * Sends a command whose reply is the run, after storing a payload that may be too large for a
   * cluster message.
   */
  public <T> CompletionStage<RunView> ask(
      RunId run, T payload, BiFunction<T, ActorRef<RunReply>, RunCommand> command) {
    return blobs
        .externalize(run.tenant(), payload)
        .thenCompose(stored -> ask(run, replyTo -> command.apply(stored, replyTo)));
  }

  /**
   * Sends a command whose reply is one call of the run, and loads the call's large values. Returns
   * empty on a timeout. This method blocks.
   */
  public Optional<RunReply.IsCall> askCall(
      RunId run, Duration maxWait, Function<ActorRef<RunReply>, RunCommand> command) {
    return Blocking.await(
        clientFor(run)
            .ask(RunReply.IsCall.class, maxWait.compareTo(timeout) < 0 ? maxWait : timeout, command)
            .thenCompose(it -> blobs.resolve(run.tenant(), it))
            .thenApply(Optional::of)
            .exceptionallyCompose(
                failure ->
                    StageFailures.unwrap(failure) instanceof TimeoutException
                        ? Patterns.after(
                            RETRY_DELAY,
                            system,
                            () -> CompletableFuture.completedStage(Optional.empty()))
                        : CompletableFuture.failedStage(failure)));
  }

  /** Cancels the run on behalf of the given principal. */
  public CompletionStage<RunView> cancel(RunId run, String principalId, String reason) {
    var why = Optional.of(reason);
    return ask(
        run,
        replyTo ->
            new RunCommand.Control(
                RunCommand.Verb.CANCEL, principalId, why, Optional.empty(), replyTo));
  }

  /** Returns the run with all its large values loaded. */
  public CompletionStage<RunView> loadBlobs(RunId run, RunView view) {
    return blobs.resolve(run.tenant(), view);
  }

  /** Sends a command whose reply is one of the run's approvals. */
  public CompletionStage<ApprovalView> askApproval(
      RunId run, Function<ActorRef<RunReply>, RunCommand> command) {
    return clientFor(run)
        .ask(RunReply.IsApproval.class, command)
        .thenApply(RunReply.IsApproval::approval);
  }

  /**
   * Sends a command whose reply is an approval, after storing a payload that may be too large for a
   * cluster message.
   */
  public <T> CompletionStage<ApprovalView> askApproval(
      RunId run, T payload, BiFunction<T, ActorRef<RunReply>, RunCommand> command) {
    return blobs
        .externalize(run.tenant(), payload)
        .thenCompose(stored -> askApproval(run, replyTo -> command.apply(stored, replyTo)));
  }

  /** Has the run check whether it can continue. */
  public void wake(RunId run) {
    ClusterSharding.get(system)
        .entityRefFor(RunCommand.KEY, run.text())
        .tell(new RunCommand.Wake(Long.MAX_VALUE));
  }

  public CompletionStage<RunView> get(RunId run) {
    return ask(run, RunCommand.Get::new);
  }

  /**
   * Returns the run once it has ended or is waiting for something external, or its current state
   * when the time is up.
   */
  public CompletionStage<RunView> awaitSettled(RunId run, Duration maxWait) {
    return awaitSettledUntil(run, System.nanoTime() + maxWait.toNanos());
  }

  /** Starts a run and returns it once it has settled, or its current state when the time is up. */
  public CompletionStage<RunView> awaitSettled(RunId run, StartRun start, Duration maxWait) {
    long deadline = System.nanoTime() + maxWait.toNanos();
    Duration limit = maxWait.compareTo(timeout) < 0 ? maxWait : timeout;
    return blobs
        .externalize(run.tenant(), start)
        .thenCompose(
            it ->
                clientFor(run)
                    .ask(RunReply.Is.class, limit, to -> new RunCommand.Start(it, true, to)))
        .thenApply(RunReply.Is::run)
        .exceptionallyCompose(
            failure -> {
              if (StageFailures.unwrap(failure) instanceof TimeoutException timedOut) {
                return awaitStarted(run, deadline, timedOut);
              }
              throw new CompletionException(StageFailures.unwrap(failure));
            });
  }

  /**
   * Makes a run of a logged call that must wait, and returns it once it has settled. The command is
   * repeated until the time is up, because the call's reply has been paid for.
   */
  public CompletionStage<RunView> adopt(
      CallStart start, RunCommand.Performed answer, Duration maxWait) {
    long begin = System.nanoTime();
    return ask(start.run(), answer, (stored, replyTo) -> new AdoptCall(start, stored, replyTo))
        .exceptionallyCompose(
            failure -> {
              Duration remaining = maxWait.minusNanos(System.nanoTime() - begin).minus(RETRY_DELAY);
              return StageFailures.unwrap(failure) instanceof TimeoutException
                      && remaining.isPositive()
                  ? Patterns.after(RETRY_DELAY, system, () -> adopt(start, answer, remaining))
                  : CompletableFuture.failedStage(failure);
            });
  }

  /** Reports a run that is not found as a timeout, because it may still start a moment later. */
  private CompletionStage<RunView> awaitStarted(
      RunId run, long deadline, TimeoutException timedOut) {
    return awaitSettledUntil(run, deadline)
        .exceptionallyCompose(
            failure ->
                ProblemMapper.toProblem(failure).status() == 404
                    ? CompletableFuture.failedStage(timedOut)
                    : CompletableFuture.failedStage(StageFailures.unwrap(failure)));
  }

  private CompletionStage<RunView> awaitSettledUntil(RunId run, long deadline) {
    Duration remaining = Duration.ofNanos(deadline - System.nanoTime());
    if (!remaining.isPositive()) {
      return get(run);
    }
    // The request is repeated because it is lost if the node that hosts the run fails.
    Duration attemptTimeout = remaining.compareTo(timeout) < 0 ? remaining : timeout;
    long earliestRetry = System.nanoTime() + RETRY_DELAY.toNanos();
    return clientFor(run)
        .ask(RunReply.Is.class, attemptTimeout, RunCommand.Await::new)
        .thenApply(RunReply.Is::run)
        .exceptionallyCompose(
            failure -> {
              if (StageFailures.unwrap(failure) instanceof TimeoutException) {
                // A shard region that is shutting down fails requests immediately, so pause before
                // retrying. Otherwise a pause would only miss the end of the run.
                return System.nanoTime() - earliestRetry >= 0
                    ? awaitSettledUntil(run, deadline)
                    : Patterns.after(RETRY_DELAY, system, () -> awaitSettledUntil(run, deadline));
              }
              throw new CompletionException(StageFailures.unwrap(failure));
            });
  }

  private ModuleClient<RunCommand, RunReply> clientFor(RunId run) {
    return new ModuleClient<>(
        ClusterSharding.get(system).entityRefFor(RunCommand.KEY, run.text()),
        reply ->
            reply instanceof RunReply.Refused(Refusal reason)
                ? Optional.of(reason)
                : Optional.empty(),
        timeout,
        system.scheduler());
  }
}
