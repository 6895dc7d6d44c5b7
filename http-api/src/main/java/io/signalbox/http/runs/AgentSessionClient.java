package io.signalbox.http.runs;

import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/** Sends commands to the entities of agent sessions. */
public record AgentSessionClient(ActorSystem<?> system, Duration timeout) {

  public CompletionStage<SessionView> get(SessionId session) {
    return ask(session, SessionCommand.Get::new);
  }

  /**
   * Withdraws a waiting call, and blocks until its run has done so. Fails with 409 if it is too
   * late. Asking again gets the same answer.
   */
  public void withdraw(SessionId session, String waitId, String by) {
    Blocking.await(command(session, to -> new SessionCommand.Withdraw(waitId, by, to)));
  }

  /** Stops the turn that is working, if there is one, and blocks until that is journalled. */
  public void interrupt(SessionId session, String by) {
    Blocking.await(command(session, to -> new SessionCommand.Interrupt(by, to)));
  }

  /**
   * Blocks until a reader that has seen this version should read again. The next read reports any
   * failure.
   */
  public void awaitNews(SessionId session, String seen, Duration maxWait) {
    var client = new AgentSessionClient(system, timeout.plus(maxWait));
    CompletionStage<Done> news =
        client.ask(session, to -> new SessionCommand.AwaitNews(seen, maxWait, to));
    var _ = Blocking.awaitDone(news.toCompletableFuture(), maxWait);
  }

  /** Sends a command, and fails if the session refuses it. */
  public CompletionStage<SessionId> command(
      SessionId session, Function<ActorRef<SessionCommand.Heeded>, SessionCommand> command) {
    return ask(session, command)
        .thenApply(
            it -> {
              it.refused().ifPresent(AgentSessionClient::throwIfRefused);
              return session;
            });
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
