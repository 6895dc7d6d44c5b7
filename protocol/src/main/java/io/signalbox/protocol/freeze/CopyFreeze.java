package io.signalbox.protocol.freeze;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.support.net.OutboundLock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Holds back a node whose database is a copy, until an operator resumes or releases that copy.
 * Every tenant has a freeze of everything, background work that sends does not start, and the
 * {@link OutboundLock} refuses what remains. A resumed copy works normally, but the writes of its
 * earlier runs have unknown outcomes. It is set before the node's modules start. Thread-safe.
 */
public final class CopyFreeze implements Extension {
  /** The id of the freeze that every tenant has. */
  public static final String FREEZE_ID = "database-copy";

  public static final String REMEDY =
      "Leave it frozen while the original is in use. If it replaces the original, run `signalbox server resume`, which starts new work and repeats no write of an earlier run. Only if no data was lost, as after a synchronous failover, and no earlier restore has left work in doubt, send everything with `signalbox resources delete freeze database-copy`.";

  private static final ExtensionId<CopyFreeze> ID =
      new ExtensionId<>() {
        @Override
        public CopyFreeze createExtension(ActorSystem<?> system) {
          return new CopyFreeze();
        }
      };

  private final CompletableFuture<Boolean> lifted = new CompletableFuture<>();
  private volatile Optional<Copy> copy = Optional.empty();
  private volatile Runnable unlock = () -> {};
  private final CompletableFuture<Function<RunId, List<NextStep>>> preview =
      new CompletableFuture<>();

  /** The stored side of a copy. Methods block. */
  public interface Store {
    PendingWork findPendingWork();

    /** Returns the tenants that have unfinished runs from before the copy, with their number. */
    Map<String, Integer> countEarlierRuns();

    /**
     * Resumes the copy on all nodes, unless it is released. Trust in the keys is never withdrawn.
     */
    void resume(boolean trustsKeys);

    /** Releases the copy on all nodes. */
    void release();
  }

  /**
   * The unfinished work of a copy.
   *
   * @param due the background work that a release sends at once
   * @param omitted the number of further items
   */
  public record PendingWork(
      List<String> due, List<PendingRun> runs, List<String> schedules, int omitted) {
    public PendingWork {
      due = List.copyOf(due);
      runs = List.copyOf(runs);
      schedules = List.copyOf(schedules);
    }
  }

  /** An unfinished run, with its name for people and its status in the list of runs. */
  public record PendingRun(RunId id, String name, String status) {}

  /**
   * A step that a run takes as soon as the copy is released.
   *
   * @param action a phrase such as "calls the tool pay"
   * @param arguments those of a tool, which are content of the run
   */
  public record NextStep(
      String action, Optional<JsonNode> arguments, String namespace, Owner owner) {}

  /**
   * A copy that has not been released.
   *
   * @param reason a sentence that says how it was recognized
   * @param resumedAt when an operator declared that the original has stopped
   * @param trustsKeys whether idempotent tools and probes settle writes whose keys are only
   *     probable
   * @param waitingWrites by tenant, the number of restored writes that wait for a person
   */
  public record Copy(
      String reason,
      Instant foundAt,
      Optional<Instant> resumedAt,
      boolean trustsKeys,
      Map<String, Integer> waitingWrites,
      Store store) {
    public Copy {
      waitingWrites = Map.copyOf(waitingWrites);
    }

    public boolean isResumed() {
      return resumedAt.isPresent();
    }

    /** Returns the freeze of every tenant. It names no address, because members can read it. */
    public Optional<Freeze> freeze() {
      String why =
          "The database is a copy. If it replaces its original, an operator runs `signalbox server resume`";
      return Optional.of(
              new Freeze(FREEZE_ID, Freeze.EVERYTHING, "", why, "system:database", foundAt))
          .filter(_ -> !isResumed());
    }

    public String describe() {
      return "This database is a copy, so the gateway is frozen and sends nothing. " + reason;
    }
  }

  private CopyFreeze() {}

  public static CopyFreeze of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Freezes this node until its copy is {@linkplain #update resumed or released}. */
  public void impose(ActorSystem<?> system, Copy found) {
    OutboundLock lock =
        OutboundLock.acquire(
            "the gateway's database is a frozen copy. See `signalbox server status`.");
    var _ = system.getWhenTerminated().thenRun(lock::close);
    unlock = lock::close;
    copy = Optional.of(found);
  }

  /** Adopts the stored state. At the end of the freeze, it starts the work that has waited. */
  public void update(Optional<Copy> stored) {
    if (stored.filter(it -> !it.isResumed()).isPresent()) {
      return; // Only a node that starts can be frozen.
    }
    unlock.run();
    copy = stored;
    lifted.complete(true);
  }

  /** Returns the copy while it is frozen or resumed. */
  public Optional<Copy> copy() {
    return copy;
  }

  public boolean isFrozen() {
    return copy.filter(it -> !it.isResumed()).isPresent();
  }

  /** Returns when the copy was found, while it is frozen or resumed. */
  public Optional<Instant> restoredAt() {
    return copy.map(Copy::foundAt);
  }

  /** Returns the freeze that every tenant has while the copy is frozen. */
  public Optional<Freeze> freeze() {
    return copy.flatMap(Copy::freeze);
  }

  /** Sets the function behind {@link #findNextSteps}. */
  public void previewWith(Function<RunId, List<NextStep>> function) {
    preview.complete(function);
  }

  /** Returns what the run would do at once after a release, and changes nothing. It blocks. */
  public List<NextStep> findNextSteps(RunId run) {
    return preview.resultNow().apply(run);
  }

  /** Starts the work now, or when the copy is resumed or released. */
  public void whenLifted(Runnable start) {
    if (!isFrozen()) {
      start.run();
    } else {
      var _ = lifted.thenRun(start);
    }
  }
}
