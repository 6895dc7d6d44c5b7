package io.signalbox.protocol.support.cluster;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the call outcomes that this node knows but that are not yet in their runs' journals.
 * Sharding drops messages for a shard that is about to move, and a run that restarts after a
 * journal failure loses its pending write. A known outcome would then become unknown. The run's
 * next incarnation therefore receives these outcomes again, along with the calls that are still in
 * flight.
 */
public final class UnjournalledCalls implements Extension {
  private static final ExtensionId<UnjournalledCalls> ID = _ -> new UnjournalledCalls();

  private final Map<RunId, RunCalls> runs = new ConcurrentHashMap<>();

  UnjournalledCalls() {}

  public static UnjournalledCalls of(ActorSystem system) {
    return ID.get(system);
  }

  /**
   * Registers a run on this node. A restarted run inherits the entries of its previous incarnation.
   */
  public RunCalls open(RunId run) {
    return runs.compute(
        run,
        (_, previous) -> {
          RunCalls entry = new RunCalls(run, cancellationOf(previous));
          if (previous != null) {
            entry.inherit(previous);
          }
          return entry;
        });
  }

  /** Returns the signal of a run's cancellation. It fires only while this node hosts the run. */
  public CancellationSignal cancellation(RunId run) {
    return cancellationOf(runs.get(run));
  }

  private static CancellationSignal cancellationOf(@Nullable RunCalls calls) {
    return calls == null ? new CancellationSignal() : calls.cancellation;
  }

  /** Records an outcome that is being sent to a run, if the run is hosted on this node. */
  public void record(RunId run, RunCommand.Performed outcomes) {
    runs.computeIfPresent(
        run,
        (_, entry) -> {
          entry.record(outcomes);
          return entry;
        });
  }

  /** The unjournalled calls of one run. */
  public final class RunCalls {
    private final RunId run;
    private final Map<String, RunCommand.Performed> outcomes = new LinkedHashMap<>();
    private final Set<String> sentKeys = new HashSet<>();

    private final CancellationSignal cancellation;

    private RunCalls(RunId run, CancellationSignal cancellation) {
      this.run = run;
      this.cancellation = cancellation;
    }

    /** Tells the executors of the calls in flight that the run's cancellation is journalled. */
    public void signalCancellation() {
      cancellation.cancel();
    }

    /** Records an outcome, unless a later attempt at the call has one. */
    public synchronized void record(RunCommand.Performed entry) {
      outcomes.merge(
          entry.key(), entry, (known, _) -> known.attempt() > entry.attempt() ? known : entry);
    }

    /** Records an outcome, unless the same or a later attempt at the call has one. */
    public synchronized void recordIfUnanswered(RunCommand.Performed entry) {
      outcomes.merge(
          entry.key(), entry, (known, _) -> known.attempt() >= entry.attempt() ? known : entry);
    }

    /** Records that a call was sent, or that another node still executes it. */
    public synchronized void markSent(String key) {
      sentKeys.add(key);
    }

    /** Returns the recorded outcomes in order of arrival. */
    public synchronized List<RunCommand.Performed> outcomes() {
      return List.copyOf(outcomes.values());
    }

    /** Returns the keys of the calls whose answers are known or still expected. */
    public synchronized Set<String> inFlight() {
      return Set.copyOf(sentKeys);
    }

    private synchronized void inherit(RunCalls previous) {
      previous.outcomes().forEach(this::record);
      sentKeys.addAll(previous.inFlight());
    }

    /** Forgets an attempt whose consequences, if any, are now in the journal. */
    public synchronized void markJournalled(String key, int attempt) {
      outcomes.computeIfPresent(key, (_, entry) -> entry.attempt() == attempt ? null : entry);
      sentKeys.remove(key);
    }

    /** Unregisters the run and returns its unjournalled outcomes in order of arrival. */
    public List<RunCommand.Performed> close() {
      runs.remove(run, this);
      synchronized (this) {
        List<RunCommand.Performed> remaining = outcomes();
        outcomes.clear();
        return remaining;
      }
    }
  }
}
