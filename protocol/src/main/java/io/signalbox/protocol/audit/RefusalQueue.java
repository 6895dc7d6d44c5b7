package io.signalbox.protocol.audit;

import com.google.common.base.Ascii;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.outage.NodeClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Collects the requests that a node refuses before they have a run or a logged call, so that they
 * can become problems. A flood is sampled, and one caller cannot displace the others. Thread-safe.
 */
public final class RefusalQueue implements Extension {
  /** The code of a request whose key has expired. The caller is told only that it is invalid. */
  public static final String KEY_EXPIRED = "key_expired";

  /** The code of a request whose key was revoked. */
  public static final String KEY_REVOKED = "key_revoked";

  /** The code of a scheduled start that was refused for good, or more than once. */
  public static final String START_REFUSED = "start_refused";

  /** The code of a delivery to a hook whose secret is missing or cannot be read. */
  public static final String HOOK_SECRET_UNUSABLE = "hook_secret_unusable";

  private static final int MAX_SIZE = 200;
  private static final int MAX_PER_CALLER = 30;
  private static final ExtensionId<RefusalQueue> ID =
      new ExtensionId<>() {
        @Override
        public RefusalQueue createExtension(ActorSystem<?> system) {
          return new RefusalQueue();
        }
      };

  /** One request. It names no end user, because erasure finds people through their runs. */
  public record Entry(
      String tenant,
      String owner,
      Optional<String> team,
      Set<String> roles,
      String target,
      String code,
      Instant at) {}

  private final List<Entry> entries = new ArrayList<>();

  public static RefusalQueue of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Adds a request for a target such as {@code model:NAME}, which may be any text. */
  public synchronized void add(Principal caller, String target, String code) {
    String tenant = caller.tenant();
    String owner = caller.owner().principal();
    long own =
        entries.stream().filter(it -> it.owner.equals(owner) && it.tenant.equals(tenant)).count();
    if (entries.size() < MAX_SIZE && own < MAX_PER_CALLER) {
      String name = Ascii.truncate(target, 200, "").replaceAll("[^!-~]", "?");
      Optional<String> team = caller.owner().team();
      entries.add(new Entry(tenant, owner, team, caller.roles(), name, code, NodeClock.now()));
    }
  }

  /**
   * Adds a refused request of a known key, hook or schedule. It has no target. The sender may not
   * be authenticated, so it gets one place until the queue is drained.
   */
  public synchronized void addOfSender(String tenant, Owner owner, String code) {
    Entry entry =
        new Entry(tenant, owner.principal(), owner.team(), Set.of(), "", code, NodeClock.now());
    Predicate<Entry> isSame =
        it ->
            it.target.isEmpty()
                && it.tenant.equals(tenant)
                && it.owner.equals(entry.owner)
                && it.team.equals(entry.team);
    if (entries.size() < MAX_SIZE && entries.stream().noneMatch(isSame)) {
      entries.add(entry);
    }
  }

  /** Removes and returns all entries. */
  public synchronized List<Entry> drain() {
    List<Entry> drained = List.copyOf(entries);
    entries.clear();
    return drained;
  }
}
