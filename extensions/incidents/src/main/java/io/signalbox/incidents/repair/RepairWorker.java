package io.signalbox.incidents.repair;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.google.common.util.concurrent.RateLimiter;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.incidents.diagnosis.DiagnosisQuery;
import io.signalbox.incidents.diagnosis.RetryPreview;
import io.signalbox.incidents.diagnosis.RunWork;
import io.signalbox.incidents.repair.Repair.Fault;
import io.signalbox.incidents.repair.Repair.State;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Advances one repair with the ordinary commands of its runs. It stores a run's fault before it
 * sends the retry, and retries only while the run still has that fault, so any node can continue
 * after a crash. Methods block.
 */
record RepairWorker(RepairStore store, ContentKeyStore keys, ModuleClients modules, Repair repair) {
  private static final Duration TURN = Duration.ofSeconds(4);
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** How long the result of a run is awaited. The first one may need a person's approval. */
  private static final Duration RUN_TIMEOUT = Duration.ofMinutes(10);

  private static final Duration TRIAL_TIMEOUT = Duration.ofDays(1);

  /** A resend that has not reached its run by then was lost in a crash. */
  private static final Duration RESEND_TIMEOUT = Duration.ofMinutes(1);

  /** Works for a few seconds, and then leaves the repair to the next turn of any node. */
  void takeTurn() {
    if (store.isCallerRevoked(repair)) {
      stop("Its caller was disabled, or a credential of that caller was revoked. Repair again.");
    } else if (isStillAllowed()) {
      if (repair.needsPlan()) {
        plan();
      }
      Blocking.pollUntil(TURN, PAUSE, () -> !advanceAll());
      store.release(repair);
    } else {
      stop(repair.caller().id() + " has lost a permission, and may no longer repair these runs.");
    }
  }

  /** Skips the runs whose work may no longer be wanted, before any run is retried. */
  private void plan() {
    Set<String> runs = new HashSet<>(store.findPending(repair));
    runs.addAll(repair.selection().excluded());
    RateLimiter renewals = RateLimiter.create(1.0 / TURN.toSeconds());
    RepairPlanner.Plan plan =
        new RepairPlanner(store, keys, repair)
            .plan(
                runs,
                Set.of(),
                this::inspectOrSkip,
                (_, _, _) -> {},
                () -> !renewals.tryAcquire() || store.renew(repair));
    Map<String, String> reasons = new HashMap<>();
    for (RepairPlanner.Entry it : plan.entries()) {
      // A run that cannot be retried now has not been compared, so it stays skipped.
      it.omission()
          .map(RepairPlanner.Omission::reason)
          .or(() -> it.preview().reason())
          .ifPresent(reason -> reasons.put(it.run().id(), reason));
    }
    store.storePlan(repair, reasons);
  }

  private Permissions loadRights() {
    return repair.caller().rights(join(modules.catalog().roles(repair.tenant()))).orElseThrow();
  }

  private boolean isStillAllowed() {
    Permissions rights = loadRights();
    boolean migrates = repair.version().isPresent();
    return repair.namespaces().stream().allMatch(it -> Repair.isAllowed(rights, it, migrates));
  }

  /** Returns whether a run is so recent that its result is worth waiting for in this turn. */
  private boolean advanceAll() {
    List<RepairStore.Item> items = store.admit(repair.id());
    if (items.isEmpty() && count(State.PENDING) == 0) {
      store.end(repair, repair.caller().id(), Optional.empty());
    }
    for (RepairStore.Item item : items) {
      try {
        advance(item, new RunId(repair.tenant(), item.run()));
      } catch (RuntimeException e) {
        ProblemException problem = ProblemMapper.toProblem(e);
        if (isTemporary(problem) && !isOlder(item, RUN_TIMEOUT.multipliedBy(2))) {
          return false;
        }
        skip(item, describe(problem));
      }
    }
    return items.stream().anyMatch(it -> !isOlder(it, TURN.multipliedBy(2)));
  }

  private void advance(RepairStore.Item item, RunId id) {
    RunView run = join(modules.runs().get(id));
    boolean mayResend = item.fault().map(Fault::hasUnknownOutcome).orElse(true);
    List<RunWork.Doubt> doubts =
        mayResend && run.status() == RunStatus.WAITING ? findDoubts(id) : List.of();
    if (!doubts.isEmpty()) {
      onDoubts(item, run, doubts);
    } else if (isUndoneSince(run, item)) {
      settle(item, State.REPAIRED, "");
    } else if (run.status() == RunStatus.FAULTED) {
      Fault fault = Fault.of(run);
      if (item.fault().orElse(fault).at().equals(fault.at())) {
        retry(item, id, fault);
      } else {
        onFailed(item, run, item.fault().orElseThrow(), fault);
      }
    } else if (item.fault().isEmpty() || run.status() == RunStatus.CANCELLED) {
      settle(item, State.SKIPPED, "The run is " + run.status().text() + " by now.");
    } else if (run.status() == RunStatus.COMPLETED
        || (run.status() == RunStatus.WAITING && hasPassed(id, item.fault().get()))) {
      settle(item, State.REPAIRED, "");
    } else {
      onUnfinished(item, run.waitingFor().stream().map(RunView.WaitingFor::kind).toList());
    }
  }

  /** A run whose compensations were continued is repaired although it does not complete. */
  private static boolean isUndoneSince(RunView run, RepairStore.Item item) {
    return run.compensation()
            .filter(it -> it.cause().isPresent() && it.failed().isEmpty())
            .isPresent()
        && item.fault()
            .filter(
                it -> it.isOfCompensation() && run.endedAt().filter(it.at()::isBefore).isPresent())
            .isPresent();
  }

  private void onDoubts(RepairStore.Item item, RunView run, List<RunWork.Doubt> doubts) {
    Fault fault = Fault.of(doubts);
    if (item.fault().isEmpty()) {
      resend(item, new RunId(repair.tenant(), item.run()), doubts, fault);
    } else if (fault.at().isAfter(item.fault().get().at())) {
      onFailed(item, run, item.fault().get(), fault);
    } else if (isOlder(item, RESEND_TIMEOUT)) {
      settle(item, State.SKIPPED, "Its call still waits, and was not sent again. Repair again.");
    }
  }

  /** A resolution names no attempt, so it is sent at most once, even if a crash then loses it. */
  private void resend(RepairStore.Item item, RunId run, List<RunWork.Doubt> doubts, Fault fault) {
    RetryPreview preview = inspect(run);
    if (preview.reason().isPresent()) {
      skip(item, preview.reason().get());
      return;
    }
    migrate(run, false);
    if (store.beginResend(repair, run.id(), fault)) {
      String reason =
          "The caller of repair %s has checked that the call had no effect.".formatted(repair.id());
      for (RunWork.Doubt it : doubts) {
        Function<ActorRef<RunReply>, RunCommand> resolve =
            to ->
                new RunCommand.Resolve(
                    it.call().task(),
                    Optional.of(it.key()),
                    "retry",
                    Optional.empty(),
                    reason,
                    repair.caller().id(),
                    to);
        join(modules.runs().ask(new RunId(run.tenant(), it.run()), resolve));
      }
    } else if (store.findFault(repair, run.id()).isEmpty()) {
      skip(
          item,
          "Its outcome became unknown after the repair had started. Check it, and repair again.");
    }
  }

  private List<RunWork.Doubt> findDoubts(RunId run) {
    return store
        .database()
        .callOrRefuse(it -> RunWork.read(new DiagnosisQuery(it, keys), run).doubts());
  }

  private void retry(RepairStore.Item item, RunId run, Fault fault) {
    if (store.database().callOrRefuse(it -> reader(it, run).hasRetriedChild(fault.at()))) {
      onUnfinished(item, List.of("child"));
      return;
    }
    RetryPreview preview = inspect(run);
    if (preview.reason().isPresent()) {
      skip(item, preview.reason().get());
    } else if (store.beginRetry(repair, run.id(), fault)) {
      // A child that has failed again in this repair is not sent back a second time.
      var children =
          preview.children().stream().filter(it -> it.faultedAt().isBefore(item.since())).toList();
      for (RetryPreview.ChildRetry it : children) {
        sendRetry(new RunId(run.tenant(), it.run()), Optional.of(it.from()), it.faultedAt());
      }
      if (children.isEmpty()) {
        migrate(run, false);
        sendRetry(run, preview.from(), fault.at());
      }
    }
  }

  /** The steps before it can outlast the claim, so it names its fault. */
  private void sendRetry(RunId run, Optional<String> from, Instant faultedAt) {
    Optional<Instant> at = Optional.of(faultedAt);
    if (join(modules.runs().get(run)).endedAt().equals(at)) {
      String by = repair.caller().id();
      Function<ActorRef<RunReply>, RunCommand> retry =
          to ->
              new RunCommand.Control(
                  Verb.RETRY, by, Optional.empty(), from, Optional.empty(), 0, at, to);
      join(modules.runs().ask(run, retry));
    }
  }

  /** A run also refuses if another node's retry, or one whose answer was lost, has reached it. */
  private void skip(RepairStore.Item item, String reason) {
    CompletionStage<RunView> run = modules.runs().get(new RunId(repair.tenant(), item.run()));
    Optional<Fault> fault = store.findFault(repair, item.run());
    var isUnchanged = run.thenApply(it -> it.endedAt().equals(fault.map(Fault::at)));
    if (fault.isEmpty()
        || isOlder(item, RUN_TIMEOUT)
        || join(isUnchanged.exceptionally(_ -> true))) {
      settle(item, State.SKIPPED, reason);
    }
  }

  private void onFailed(RepairStore.Item item, RunView run, Fault before, Fault now) {
    // The stop is stored first, so that a crash cannot let the repair go on.
    if (now.error().equals(before.error()) && now.task().equals(before.task())) {
      // A task's code is in its workers, so it has no version to migrate to.
      String remedy =
          run.labels().containsKey(ReservedLabels.TASK)
              ? "Correct the task's function or its worker as `signalbox runs why` advises, and repair again."
              : "Remove its cause, and repair again. If a newer version of the workflow corrects it, migrate the runs to that version (--migrate).";
      stop("The failure has returned. " + remedy);
    } else if (count(State.FAILED) >= count(State.REPAIRED)) {
      stop("More runs have failed in another way than were repaired.");
    }
    settle(item, State.FAILED, "It failed with " + now.error() + ".");
  }

  private void onUnfinished(RepairStore.Item item, List<String> waits) {
    boolean isTrial = count(State.REPAIRED) == 0;
    boolean needsPerson = waits.contains("approval") || waits.contains("outcome");
    boolean isLeft = !isTrial && (needsPerson || isOlder(item, RUN_TIMEOUT));
    String detail = waits.isEmpty() ? "" : "It waits for: " + waits.getFirst() + ".";
    settle(item, isLeft ? State.WAITING : State.RUNNING, detail);
    if (isTrial && isOlder(item, TRIAL_TIMEOUT)) {
      stop("The first run has not passed its failed task within a day.");
    }
  }

  /** Returns what the repair would do with the run, and changes nothing. */
  RetryPreview preview(RunId run) {
    Supplier<RetryPreview> read =
        () -> {
          migrate(run, true);
          return inspect(run);
        };
    return skipIfRefused(run, read, ProblemException::detail);
  }

  private RetryPreview inspectOrSkip(RunId run) {
    return skipIfRefused(run, () -> inspect(run), RepairWorker::describe);
  }

  private static RetryPreview skipIfRefused(
      RunId run, Supplier<RetryPreview> read, Function<ProblemException, String> reason) {
    try {
      return read.get();
    } catch (RuntimeException e) {
      ProblemException problem = ProblemMapper.toProblem(e);
      if (isTemporary(problem)) {
        throw problem;
      }
      return RetryPreview.skip(run.id(), reason.apply(problem));
    }
  }

  private void migrate(RunId run, boolean isDryRun) {
    for (Repair.Version it : repair.version().stream().toList()) {
      Function<ActorRef<RunReply>, RunCommand> migrate =
          to ->
              new RunCommand.Migrate(
                  it.workflow(), it.digest(), isDryRun, repair.caller().id(), to);
      join(modules.runs().ask(run, migrate));
    }
  }

  private RetryPreview inspect(RunId run) {
    Optional<Permissions> rights =
        repair.resendsUnknown() ? Optional.of(loadRights()) : Optional.empty();
    Predicate<String> mayResolve =
        namespace -> rights.filter(it -> it.allowsIn(namespace, "run:resolve")).isPresent();
    Database.Work<RetryPreview> read =
        it ->
            reader(it, run).read(repair.version().isPresent(), repair.resendsUnknown(), mayResolve);
    return store.database().callOrRefuse(read);
  }

  private boolean hasPassed(RunId run, Fault fault) {
    return store.database().callOrRefuse(it -> reader(it, run).hasPassed(fault.task(), fault.at()));
  }

  private RetryPreview.Reader reader(Connection connection, RunId run) {
    return new RetryPreview.Reader(new DiagnosisQuery(connection, keys), run);
  }

  private int count(State state) {
    return store.count(repair).getOrDefault(state, 0);
  }

  private void settle(RepairStore.Item item, State state, String detail) {
    store.settle(repair, item.run(), state, detail);
  }

  private void stop(String reason) {
    store.end(repair, repair.caller().id(), Optional.of(reason));
  }

  /** The text of a refusal can quote content, which the table of runs must not hold. */
  private static String describe(ProblemException problem) {
    return "The run answered with %s. A dry run shows the details."
        .formatted(problem.errorCodeId());
  }

  static boolean isTemporary(ProblemException problem) {
    return problem.status() > 500 || problem.status() == 429;
  }

  private static boolean isOlder(RepairStore.Item item, Duration age) {
    return item.since().plus(age).isBefore(NodeClock.now());
  }
}
