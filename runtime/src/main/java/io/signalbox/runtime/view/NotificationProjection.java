package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.account.ConsentWait;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.storage.BulkRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/**
 * Derives notifications from a journal batch. They are stored in the batch's transaction, so they
 * become due exactly once and not before it commits.
 */
final class NotificationProjection {
  private final BulkRows due = new BulkRows();
  private final BulkRows closed = new BulkRows();
  private final BulkRows edited = new BulkRows();
  private final BulkRows consents = new BulkRows();

  /**
   * Applies one event batch of a run. The {@code before} and {@code after} arguments are the run's
   * views around it.
   */
  void apply(RunId run, RunEventBatch batch, RunProjection before, RunProjection after) {
    if (batch.copiedFrom().isPresent()) {
      return; // The original run has already notified these approvers.
    }
    for (RunEvent event : batch.facts()) {
      switch (event) {
        case RunEvent.ApprovalRequested it -> {
          // A further request under the same id has other readers, so it needs its own message.
          int step = before.approvals().containsKey(it.approvalId()) ? (int) batch.firstSeq() : 0;
          add(run, it.approvalId(), it.channels(), "asked", step);
        }
        case RunEvent.ApprovalDecided it when it.arguments().isPresent() && !it.settled() ->
            Optional.ofNullable(after.approvals().get(it.approvalId()))
                .ifPresent(
                    view ->
                        edited.add(run.tenant(), view.id(), view.requestedAt(), batch.firstSeq()));
        case RunEvent.ApprovalEscalated it -> {
          var channels =
              Optional.ofNullable(after.approvals().get(it.approvalId()))
                  .filter(view -> view.escalate().size() >= it.step())
                  .flatMap(view -> view.escalate().get(it.step() - 1).channels())
                  .orElse(List.of());
          add(run, it.approvalId(), channels, "escalated", it.step());
        }
        case RunEvent.CallHeld it
            when after.row().filter(row -> waitsUnattended(row, it)).isPresent() -> {
          var wait = ConsentWait.parse(it.rule());
          if (wait.isPresent()) {
            LocalDate day = LocalDate.ofInstant(batch.at(), ZoneOffset.UTC);
            consents.add(run.tenant(), run.id(), wait.get().server(), wait.get().principal(), day);
          }
        }
        default -> {} // Other events cause no notification.
      }
    }
    for (ApprovalView view : after.approvals().values()) {
      ApprovalView previous = before.approvals().get(view.id());
      boolean wasOpen = previous == null || previous.status().equals("open");
      if (wasOpen && !view.status().equals("open")) {
        closed.add(run.tenant(), view.id());
      }
    }
  }

  /** Returns whether the hold outlasted its batch, and no response tells the person of it. */
  private static boolean waitsUnattended(RunViewRow row, RunEvent.CallHeld held) {
    boolean isBorrowed =
        held.tool().flatMap(ActingAccount::of).flatMap(ActingAccount::loan).isPresent();
    return (isBorrowed || !ConsentWait.isDirectCall(row.workflow()))
        && Optional.ofNullable(row.open().get(held.id()))
            .flatMap(RunViewRow.Open::hold)
            .flatMap(RunViewRow.Hold::approval)
            .equals(Optional.of(held.rule()));
  }

  private void add(RunId run, String approval, List<String> channels, String topic, int step) {
    for (String channel : channels) {
      due.add(run.tenant(), run.id(), approval, channel, topic, step);
    }
  }

  void store(Connection connection) throws SQLException {
    due.execute(
        connection,
        """
        insert into notification (tenant, run, approval, channel, what, step)
        select tenant, run, approval, channel, what, cast(step as integer)
        from %s as row (tenant, run, approval, channel, what, step)
        on conflict do nothing
        """);
    // An edit voids the links of its request. An earlier request of the call had other readers.
    edited.execute(
        connection,
        """
        insert into notification (tenant, run, approval, channel, what, step)
        select distinct n.tenant, n.run, n.approval, n.channel, 'asked', cast(row.step as integer)
        from %s as row (tenant, approval, since, step)
        join notification n on n.tenant = row.tenant and n.approval = row.approval
          and n.what <> 'settled' and n.made_at > cast(row.since as timestamptz) - interval '1 second'
        on conflict do nothing
        """);
    // However many runs wait for one consent, each channel that lists the person says so once a
    // day.
    consents.execute(
        connection,
        """
        insert into notification (tenant, run, approval, channel, recipient, what, notice)
        select w.tenant, w.run, concat_ws(' ', w.server, w.principal, w.day, extract(epoch from u.connected_at)),
          c.name, person ->> 'address', 'connection',
          json_build_object('server', w.server, 'principal', w.principal)
        from %s as w (tenant, run, server, principal, day)
        left join user_connection u using (tenant, principal, server)
        cross join lateral (
          select distinct on (name) name, body from resource r
          where r.tenant = w.tenant and r.kind = 'channel' and r.deleted_at is null
          order by name, ordinal desc) c
        join json_array_elements(c.body -> 'people') person on person ->> 'principal' = w.principal
        on conflict do nothing
        """);
    closed.execute(
        connection,
        """
        insert into notification (tenant, run, approval, channel, recipient, what, step)
        select n.tenant, n.run, n.approval, n.channel, n.recipient, 'settled', n.step
        from %s as row (tenant, approval)
        join notification n on n.tenant = row.tenant and n.approval = row.approval
         and n.what <> 'settled'
        on conflict do nothing
        """);
  }
}
