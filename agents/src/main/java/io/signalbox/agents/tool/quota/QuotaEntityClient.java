package io.signalbox.agents.tool.quota;

import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaReply;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/** Sends commands to a tenant's quota entity, on whichever node it lives. */
@FunctionalInterface
public interface QuotaEntityClient {
  /** Sends the command once. The result fails if no reply arrives within the timeout. */
  CompletionStage<QuotaReply> ask(
      String tenant, Function<ActorRef<QuotaReply>, QuotaCommand> command, Duration timeout);

  static QuotaEntityClient sharded(ActorSystem<?> system) {
    return new ShutdownAwareQuotaClient(system);
  }
}
