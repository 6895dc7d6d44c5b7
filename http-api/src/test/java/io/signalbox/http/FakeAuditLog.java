package io.signalbox.http;

import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.audit.GateCommand;
import java.util.List;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** An audit log that records its entries in memory. */
final class FakeAuditLog {
  private FakeAuditLog() {}

  static AuditTrail.Outbox outbox(FakeBackendState world) {
    return new AuditTrail.Outbox() {
      @Override
      public AuditTrail.PendingChange begin(AuditNote ifUnfinished, AuditNote ifStored) {
        return new AuditTrail.PendingChange() {
          @Override
          public void finish(List<AuditNote> notes) {
            world.notes.addAll(notes);
          }

          @Override
          public void abandon() {
            world.notes.add(ifUnfinished);
          }
        };
      }

      @Override
      public void add(AuditNote note) {
        world.notes.add(note);
      }
    };
  }

  static Behavior<GateCommand> create(FakeBackendState world) {
    return Behaviors.receiveMessage(
        command -> {
          if (command instanceof GateCommand.Enter it) {
            world.notes.add(it.note());
          }
          return Behaviors.same();
        });
  }
}
