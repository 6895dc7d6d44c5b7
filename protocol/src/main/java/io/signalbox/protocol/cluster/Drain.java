package io.signalbox.protocol.cluster;

import io.signalbox.protocol.Sent;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * Tells the receiving node to leave the cluster gracefully and stop. The node replies before it
 * begins.
 *
 * @param by the requesting principal
 */
public record Drain(String by, ActorRef<Done> replyTo) implements Sent {
  public static final ServiceKey<Drain> KEY = ServiceKey.create(Drain.class, "drain");
}
