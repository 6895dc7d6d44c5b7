package io.signalbox.protocol.quota;

import io.signalbox.protocol.Sent;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Asks a node to report its usage of a tenant's budgets. It replies once that is stored.
 *
 * @param counters the counters whose spare capacity the node gives back
 * @param budget a budget of which the node gives back all spare capacity
 */
public record ShareRecall(
    String tenant, List<String> counters, Optional<String> budget, ActorRef<QuotaReply> replyTo)
    implements Sent {
  public ShareRecall {
    counters = List.copyOf(counters);
  }
}
