package io.signalbox.http.rest;

import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaReply;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/** Sends requests to a tenant's quota entity. */
record Quotas(ActorSystem<?> system, Duration patience) {
  <T extends QuotaReply> CompletionStage<T> ask(
      String tenant, Class<T> wanted, Function<ActorRef<QuotaReply>, QuotaCommand> question) {
    return ClusterSharding.get(system)
        .entityRefFor(QuotaCommand.KEY, tenant)
        .<QuotaReply>ask(question::apply, patience)
        .thenApply(
            reply -> {
              if (wanted.isInstance(reply)) {
                return wanted.cast(reply);
              }
              throw Problem.notReady(
                      "The quota service is overloaded. Retry in a moment.", Duration.ofSeconds(2))
                  .withCode(ErrorCode.OVERLOADED);
            });
  }
}
