package io.signalbox.protocol.cluster;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * The newest format that this node may store or send. It is a copy of the level in the database,
 * which rises only when an operator finalizes an upgrade. A node reads every format up to {@link
 * #NEWEST} at any level. Thread-safe, and never blocks.
 */
public final class FormatLevel implements Extension {
  /** The level of release 0.4, which is the oldest that this release writes. */
  public static final int PREVIOUS = 7;

  /** The level of a new database and of a finalized upgrade. */
  public static final int NEWEST = 12;

  /**
   * A node of release 0.4 turns a feature off unless every member has the feature's cluster role,
   * so this release has them all. Earlier releases lack some of them.
   */
  public static final List<String> ROLES_OF_PREVIOUS_RELEASE =
      List.of(
          "model-exchanges",
          "local-calls",
          "replays",
          "relayed-questions",
          "call-log",
          "token-rates",
          "pass-through",
          "user-connections",
          "chats");

  private static final ExtensionId<FormatLevel> ID =
      new ExtensionId<>() {
        @Override
        public FormatLevel createExtension(ActorSystem<?> system) {
          return new FormatLevel();
        }
      };

  private final AtomicInteger level = new AtomicInteger(PREVIOUS);

  FormatLevel() {}

  public static FormatLevel of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public int current() {
    return level.get();
  }

  /** Returns whether this node may write the formats of that level. */
  public boolean atLeast(int required) {
    return current() >= required;
  }

  /**
   * Refuses a feature that the previous release could not read or would ignore.
   *
   * @param feature the subject of a sentence, such as "The field undo"
   */
  public void require(int required, String feature) {
    if (!atLeast(required)) {
      throw RefusalException.conflict(
              "%s needs format level %d, but this cluster is at level %d. Ask the gateway's operator to run `signalbox server upgrade finalize`."
                  .formatted(feature, required, current()))
          .withCode(ErrorCode.UPGRADE_NOT_FINALIZED);
    }
  }

  /** Adopts the level that the database has committed. The level never falls. */
  public void raiseTo(int stored) {
    level.accumulateAndGet(stored, Math::max);
  }
}
