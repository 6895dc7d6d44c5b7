package io.signalbox.protocol.run;

import io.signalbox.protocol.RunId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;

/**
 * Remembers the call outcomes that this node knows but that are not yet in their runs' journals.
 * Sharding drops messages for a shard that is about to move, and a run that restarts after a
 * journal failure loses its pending write. A known outcome would then become unknown. The run's
 * next incarnation therefore receives these outcomes again, along with the calls that are still in
 * flight.
 */
public final class Unjournalled implements Extension {
  private static final ExtensionId<Unjournalled> ID =
      new ExtensionId<>() {
        @Override
        public Unjournalled createExtension(ExtendedActorSystem system) {
          return new Unjournalled();
        }
      };

  private final Map<RunId, News> runs = new ConcurrentHashMap<>();

  Unjournalled() {}

  public static Unjournalled of(ActorSystem system) {
    return ID.get(system);
  }

  /**
   * Registers a run on this node. A restarted run inherits the entries of its previous incarnation.
   */
  public News open(RunId run) {
    News news = new News(run);
    runs.compute(
        run,
        (_, before) -> {
          if (before != null) {
            news.inherit(before);
          }
          return news;
        });
    return news;
  }

  /** Records an outcome that is being sent to a run, if the run is hosted on this node. */
  public void note(RunId run, RunCommand.Performed told) {
    runs.computeIfPresent(
        run,
        (_, news) -> {
          news.note(told);
          return news;
        });
  }

  /** The unjournalled calls of one run. */
  public final class News {
    private final RunId run;
    private final Map<String, RunCommand.Performed> told = new LinkedHashMap<>();
    private final Set<String> sent = new HashSet<>();

    private News(RunId run) {
      this.run = run;
    }

    public synchronized void note(RunCommand.Performed news) {
      told.put(news.key(), news);
    }

    /** Records that a call was sent, or that another node still executes it. */
    public synchronized void sent(String key) {
      sent.add(key);
    }

    /** Returns the recorded outcomes in order of arrival. */
    public synchronized List<RunCommand.Performed> known() {
      return List.copyOf(told.values());
    }

    /** Returns the keys of the calls whose answers are known or still expected. */
    public synchronized Set<String> underWay() {
      return Set.copyOf(sent);
    }

    private synchronized void inherit(News before) {
      before.known().forEach(this::note);
      sent.addAll(before.underWay());
    }

    /** Forgets an attempt whose consequences, if any, are now in the journal. */
    public synchronized void journalled(String key, int attempt) {
      told.computeIfPresent(key, (_, news) -> news.attempt() == attempt ? null : news);
      sent.remove(key);
    }

    /** Unregisters the run and returns its unjournalled outcomes in order of arrival. */
    public List<RunCommand.Performed> close() {
      runs.remove(run, this);
      synchronized (this) {
        List<RunCommand.Performed> rest = known();
        told.clear();
        return rest;
      }
    }
  }
}
