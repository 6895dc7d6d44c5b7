package io.signalbox.protocol.run;

import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaReply;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/** Sends requests to the quota entities, also while this node leaves the cluster. */
public interface QuotaRequester {

  /** One attempt to reserve a call. */
  @FunctionalInterface
  interface Attempt {
    /** Makes the attempt, which may follow a recall of the shares that were in its way. */
    CompletableFuture<QuotaReply> make(boolean recalled);
  }

  /** Sends the command once. The result fails if the reply is late. */
  CompletableFuture<QuotaReply> ask(
      String tenant, Function<ActorRef<QuotaReply>, QuotaCommand> command);

  /**
   * Blocks until an attempt is granted or refused or the time is over, and returns any failure.
   *
   * @param minWait extends the configured total timeout if it is longer
   */
  Optional<Outcome.Failed> repeat(String tenant, Duration minWait, Attempt attempt);
}
