package io.signalbox.http.runs;

import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionView;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/** Sends commands to the entities of agent sessions. */
public record AgentSessionClient(ActorSystem<?> system, Duration timeout) {

  public CompletionStage<SessionView> get(SessionId session) {
    return ask(session, SessionCommand.Get::new);
  }

  public <T> CompletionStage<T> ask(
      SessionId session, Function<ActorRef<T>, SessionCommand> command) {
    return ClusterSharding.get(system)
        .entityRefFor(SessionCommand.KEY, session.text())
        .<Object>ask(replyTo -> command.apply(replyTo.narrow()), timeout)
        .thenApply(AgentSessionClient::throwIfRefused);
  }

  /** A session that is set aside answers every query with a refusal. */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <T> T throwIfRefused(Object reply) {
    if (reply instanceof Refusal refusal) {
      throw ProblemMapper.toProblem(refusal);
    }
    return (T) reply;
  }
}
