package io.signalbox.http;

import io.signalbox.protocol.notify.ApprovalLinkCommand;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** An approval link service that has no links. */
final class FakeLinks {
  private FakeLinks() {}

  static Behavior<ApprovalLinkCommand> create() {
    return Behaviors.receiveMessage(
        command -> {
          command.replyTo().tell(new ApprovalLinkCommand.Reply.Unknown());
          return Behaviors.same();
        });
  }
}
