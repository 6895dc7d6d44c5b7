package io.signalbox.http.runs;

import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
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
public record QuotaQueryClient(ActorSystem<?> system, Duration timeout) {
  public <T extends QuotaReply> CompletionStage<T> ask(
      String tenant, Class<T> replyType, Function<ActorRef<QuotaReply>, QuotaCommand> command) {
    return ClusterSharding.get(system)
        .entityRefFor(QuotaCommand.KEY, tenant)
        .<QuotaReply>ask(command::apply, timeout)
        .thenApply(
            reply -> {
              if (replyType.isInstance(reply)) {
                return replyType.cast(reply);
              }
              if (reply instanceof QuotaReply.Busy busy && busy.unreadable().isPresent()) {
                throw ProblemMapper.toProblem(busy.unreadable().get());
              }
              throw ProblemException.notReady(
                      "The quota service is overloaded. Retry in a moment.", Duration.ofSeconds(2))
                  .withCode(ErrorCode.OVERLOADED);
            });
  }
}
