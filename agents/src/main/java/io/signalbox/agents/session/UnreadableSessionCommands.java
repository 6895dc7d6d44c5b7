package io.signalbox.agents.session;

import io.signalbox.agents.tool.RunCommandSender;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/** Answers the commands of a session that is set aside. It can only be erased or deleted. */
final class UnreadableSessionCommands {

  private UnreadableSessionCommands() {}

  static void refuse(SessionCommand command, Refusal refusal, RunCommandSender runs) {
    switch (command) {
      case SessionCommand.Converse it ->
          runs.tell(
              it.run(),
              new RunCommand.Performed(
                  it.key(),
                  it.attempt(),
                  new Outcome.Failed("runtime", 409, refusal.detail(), Optional.empty())
                      .withCode(ErrorCode.ENTITY_UNREADABLE)));
      case SessionCommand.Steer it -> it.replyTo().tell(heeded(refusal));
      case SessionCommand.Withdraw it -> it.replyTo().tell(heeded(refusal));
      case SessionCommand.Interrupt it -> it.replyTo().tell(heeded(refusal));
      case SessionCommand.Continue it -> it.replyTo().tell(heeded(refusal));
      case SessionCommand.Erase it ->
          it.replyTo().tell(new SessionCommand.Erased(Optional.of(refusal.detail())));
      case SessionCommand.Get it -> refuseQuery(it.replyTo(), refusal);
      case SessionCommand.GetMailbox it -> refuseQuery(it.replyTo(), refusal);
      case SessionCommand.Listen it -> refuseQuery(it.replyTo(), refusal);
      default -> {} // The other commands have no reply, and their senders repeat them.
    }
  }

  private static SessionCommand.Heeded heeded(Refusal refusal) {
    return new SessionCommand.Heeded(Optional.of(refusal));
  }

  /** The replies to queries have no field for a refusal, so it is sent in their place. */
  private static void refuseQuery(ActorRef<?> replyTo, Refusal refusal) {
    replyTo.<Object>unsafeUpcast().tell(refusal);
  }
}
