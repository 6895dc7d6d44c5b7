package io.signalbox.http.runs;

import io.signalbox.http.wire.Door;
import io.signalbox.http.wire.Problems;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.journal.FreshIds;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.LocalShards;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.StartRun;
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
public final class Runs {
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final ActorSystem<?> system;
  private final Blobs blobs;
  private final Duration patience;

  public Runs(ActorSystem<?> system, Blobs blobs, Duration patience) {
    this.system = system;
    this.blobs = blobs;
    this.patience = patience;
  }

  /**
   * Generates the ID of a new run and registers it as having no stored events yet.
   *
   * @param near whether the run should live on this node; other runs are spread over the cluster
   */
  public RunId fresh(Supplier<RunId> draw, boolean near) {
    LocalShards shards = LocalShards.of(Adapter.toClassic(system));
    RunId run = near ? shards.near(draw, Cluster.get(system).state().members().size()) : draw.get();
    FreshIds fresh = FreshIds.of(Adapter.toClassic(system));
    shards.shard(run).ifPresent(it -> fresh.add(RunCommand.KEY.name() + "|" + run.text(), it));
    return run;
  }

  /** Sends a command whose reply is the run. */
  public CompletionStage<RunView> ask(RunId run, Function<ActorRef<RunReply>, RunCommand> command) {
    return door(run).ask(RunReply.Is.class, command).thenApply(RunReply.Is::run);
  }

  /** Sends a command whose reply is only an acknowledgement. */
  public CompletionStage<RunReply.Done> done(
      RunId run, Function<ActorRef<RunReply>, RunCommand> command) {
    return door(run).ask(RunReply.Done.class, command);
  }

  /**
   * Sends a command whose reply is the run, after storing a payload that may be too large for a
   * cluster message.
   */
  public <T> CompletionStage<RunView> ask(
      RunId run, T large, BiFunction<T, ActorRef<RunReply>, RunCommand> command) {
    return blobs
        .checkIn(run.tenant(), large)
        .thenCompose(light -> ask(run, to -> command.apply(light, to)));
  }

  /**
   * Sends a command whose reply is one call of the run, and loads the call's large values. Returns
   * empty on a timeout. This method blocks.
   */
  public Optional<RunReply.IsCall> call(
      RunId run, Duration limit, Function<ActorRef<RunReply>, RunCommand> command) {
    return Patiently.get(
        door(run)
            .ask(RunReply.IsCall.class, limit.compareTo(patience) < 0 ? limit : patience, command)
            .thenCompose(it -> blobs.checkOut(run.tenant(), it))
            .thenApply(Optional::of)
            .exceptionallyCompose(
                failure ->
                    cause(failure) instanceof TimeoutException
                        ? Patterns.after(
                            PAUSE, system, () -> CompletableFuture.completedStage(Optional.empty()))
                        : CompletableFuture.failedStage(failure)));
  }

  /** Cancels the run on behalf of the given principal. */
  public CompletionStage<RunView> cancel(RunId run, String by, String why) {
    return ask(
        run,
        to ->
            new RunCommand.Control(
                RunCommand.Verb.CANCEL, by, Optional.of(why), Optional.empty(), to));
  }

  /** Returns the run with all its large values loaded. */
  public CompletionStage<RunView> whole(RunId run, RunView view) {
    return blobs.checkOut(run.tenant(), view);
  }

  /** Sends a command whose reply is one of the run's approvals. */
  public CompletionStage<ApprovalView> approval(
      RunId run, Function<ActorRef<RunReply>, RunCommand> command) {
    return door(run)
        .ask(RunReply.IsApproval.class, command)
        .thenApply(RunReply.IsApproval::approval);
  }

  /**
   * Sends a command whose reply is an approval, after storing a payload that may be too large for a
   * cluster message.
   */
  public <T> CompletionStage<ApprovalView> approval(
      RunId run, T large, BiFunction<T, ActorRef<RunReply>, RunCommand> command) {
    return blobs
        .checkIn(run.tenant(), large)
        .thenCompose(light -> approval(run, to -> command.apply(light, to)));
  }

  public CompletionStage<RunView> get(RunId run) {
    return ask(run, RunCommand.Get::new);
  }

  /**
   * Returns the run once it has ended or is waiting for something external, or its current state
   * when the time is up.
   */
  public CompletionStage<RunView> settled(RunId run, Duration limit) {
    return settledBy(run, System.nanoTime() + limit.toNanos());
  }

  /** Starts a run and returns it once it has settled, or its current state when the time is up. */
  public CompletionStage<RunView> settled(RunId run, StartRun order, Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    return blobs
        .checkIn(run.tenant(), order)
        .thenCompose(
            light ->
                door(run)
                    .ask(
                        RunReply.Is.class,
                        limit.compareTo(patience) < 0 ? limit : patience,
                        to -> new RunCommand.Start(light, true, to)))
        .thenApply(RunReply.Is::run)
        .exceptionallyCompose(
            failure -> {
              if (cause(failure) instanceof TimeoutException late) {
                return begun(run, deadline, late);
              }
              throw new CompletionException(cause(failure));
            });
  }

  /** Reports a run that is not found as a timeout, because it may still start a moment later. */
  private CompletionStage<RunView> begun(RunId run, long deadline, TimeoutException late) {
    return settledBy(run, deadline)
        .exceptionallyCompose(
            failure ->
                Problems.of(failure).status() == 404
                    ? CompletableFuture.failedStage(late)
                    : CompletableFuture.failedStage(cause(failure)));
  }

  private CompletionStage<RunView> settledBy(RunId run, long deadline) {
    Duration left = Duration.ofNanos(deadline - System.nanoTime());
    if (!left.isPositive()) {
      return get(run);
    }
    // The request is repeated because it is lost if the node that hosts the run fails.
    Duration once = left.compareTo(patience) < 0 ? left : patience;
    return door(run)
        .ask(RunReply.Is.class, once, RunCommand.Await::new)
        .thenApply(RunReply.Is::run)
        .exceptionallyCompose(
            failure -> {
              if (cause(failure) instanceof TimeoutException) {
                // A shard region that is shutting down fails requests immediately, so pause before
                // retrying.
                return Patterns.after(PAUSE, system, () -> settledBy(run, deadline));
              }
              throw new CompletionException(cause(failure));
            });
  }

  private static Throwable cause(Throwable failure) {
    Throwable inner = failure.getCause();
    return failure instanceof CompletionException && inner != null ? inner : failure;
  }

  private Door<RunCommand, RunReply> door(RunId run) {
    return new Door<>(
        ClusterSharding.get(system).entityRefFor(RunCommand.KEY, run.text()),
        reply ->
            reply instanceof RunReply.Refused(Refusal why) ? Optional.of(why) : Optional.empty(),
        patience,
        system.scheduler());
  }
}
