package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.calllog.AdoptCall;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.RunViews;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/** Answers the commands of a run that is set aside. Such a run can only be deleted. */
final class UnreadableRunCommands {

  private UnreadableRunCommands() {}

  /** Refuses a command. The senders of commands without a reply repeat them or recover. */
  static void refuse(RunCommand command, Refusal refusal) {
    replyTo(command).ifPresent(it -> it.tell(new RunReply.Refused(refusal)));
  }

  private static Optional<ActorRef<RunReply>> replyTo(RunCommand command) {
    return Optional.ofNullable(
        switch (command) {
          case RunCommand.Start it -> it.replyTo();
          case RunCommand.Get it -> it.replyTo();
          case RunCommand.Await it -> it.replyTo();
          case RunCommand.Control it -> it.replyTo();
          case RunCommand.Resolve it -> it.replyTo();
          case RunCommand.GetApproval it -> it.replyTo();
          case RunCommand.Decide it -> it.replyTo();
          case RunCommand.Handle it -> it.replyTo();
          case RunCommand.Deliver it -> it.replyTo();
          case RunCommand.Migrate it -> it.replyTo();
          case RunCommand.Fork it -> it.replyTo();
          case RunCommand.Drive it -> it.replyTo();
          case RunCommand.Follow it -> it.replyTo();
          case AdoptCall it -> it.replyTo();
          default -> null;
        });
  }

  /** Returns whether the batch deletes its run, which makes the earlier rows irrelevant. */
  static boolean isDeletion(RunEventBatch batch) {
    return !batch.facts().isEmpty() && batch.facts().getFirst() instanceof RunEvent.RunDeleted;
  }

  /**
   * Returns the batch that deletes the run. A run that had not ended in its last readable row is
   * recorded as cancelled.
   */
  static RunEventBatch deletion(
      RunState readable, String head, RunCommand.Control request, Instant now) {
    RunStatus status =
        RunViews.status(readable).ended() ? RunViews.status(readable) : RunStatus.CANCELLED;
    return new RunEventBatch(
        readable.nextSeq() + 1,
        now,
        head,
        List.of(new RunEvent.RunDeleted(request.by(), request.reason(), status)),
        status,
        Optional.empty());
  }
}
