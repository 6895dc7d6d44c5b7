package io.signalbox.protocol.support.cluster;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;

/**
 * Passes the results of recoveries from a node's entities to the module that keeps the list of
 * unreadable entities. No method blocks.
 */
public final class UnreadableEntityReporter implements Extension {

  private static final Duration RETRY_AFTER = Duration.ofMinutes(1);

  private static final ExtensionId<UnreadableEntityReporter> ID =
      _ -> new UnreadableEntityReporter();

  /**
   * The reason why an entity was set aside.
   *
   * @param reason names the damaged part, and contains none of the entity's content
   * @param isSnapshot whether only a snapshot failed, so that the journal may still be readable
   */
  public record Failure(String reason, boolean isSnapshot, Throwable cause) {}

  /** Receives the result of each recovery. The failure is absent if it succeeded. */
  @FunctionalInterface
  public interface Listener {
    void onRecovered(String persistenceId, Optional<Failure> failure);
  }

  private volatile Optional<Listener> listener = Optional.empty();

  private UnreadableEntityReporter() {}

  public static UnreadableEntityReporter of(ActorSystem system) {
    return ID.get(system);
  }

  public void setListener(Listener next) {
    listener = Optional.of(next);
  }

  void report(String persistenceId, Optional<Failure> failure) {
    listener.ifPresent(it -> it.onRecovered(persistenceId, failure));
  }

  /**
   * Returns the refusal of a request for an unreadable entity. It is temporary for other entities,
   * which must not take it for an outcome.
   */
  public static Refusal refusal(String persistenceId, String reason) {
    String[] parts = persistenceId.split("\\|", 3);
    if (parts.length == 3 && parts[0].equals("gate")) {
      return refusal(
          ("The audit log %s of tenant %s is set aside because %s. A substitute log stores its new"
                  + " entries. An operator must restore the row.")
              .formatted(parts[2], parts[1], reason));
    }
    String subject =
        parts.length < 3
            ? "The " + parts[0] + " of tenant " + parts[parts.length - 1]
            : "The " + parts[0] + " " + parts[2].replace('|', '/');
    return refusal(
        "%s is set aside because %s. An operator must restore its rows or its master key%s."
            .formatted(subject, reason, parts.length < 3 ? "" : ", or delete it"));
  }

  private static Refusal refusal(String detail) {
    return new Refusal.TooBusy(detail, RETRY_AFTER).withCode(ErrorCode.ENTITY_UNREADABLE);
  }
}
