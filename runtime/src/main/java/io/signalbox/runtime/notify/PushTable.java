package io.signalbox.runtime.notify;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.a2a.Pushes;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.util.List;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends task status notifications to receivers, at least once and from any node. A row is leased
 * while it is being sent. A status that is outdated by then is skipped.
 *
 * @param sender sends a status to a receiver and returns whether it was accepted
 */
public record PushTable(Database database, BiPredicate<Pushes.Push, String> sender)
    implements Pushes {
  private static final Logger LOG = LoggerFactory.getLogger(PushTable.class);
  private static final int MOST = 10;
  private static final int ATTEMPTS = 15;
  private static final String ONE = " where tenant = ? and task = ? and id = ?";
  private static final String DUE =
      """
      with due as (
        select p.tenant, p.task, p.id, r.status, n.news
        from a2a_push p join run_view r on r.tenant = p.tenant and r.id = p.task,
          lateral (select case when r.ended_at is not null then r.status else (
            select coalesce(string_agg(a.id, ' ' order by a.id), '') from approval_view a
            where a.tenant = p.tenant and a.status = 'open' and starts_with(a.run, p.task)) end) n (news)
        where not p.done and p.due_at <= now() and p.told <> n.news
        order by p.due_at limit 200 for update of p skip locked)
      update a2a_push p set due_at = now() + interval '30 s', attempts = attempts + 1 from due d
      where (p.tenant, p.task, p.id) = (d.tenant, d.task, d.id)
      returning p.tenant, p.task, p.id, p.push, p.attempts, d.status, d.news
      """;

  private record Due(
      RunId task, String id, Push push, int attempts, RunStatus status, String news) {}

  @Override
  public void put(RunId task, Push push) {
    String id = push.config().path("id").asText();
    if (of(task).stream().filter(it -> !it.config().path("id").asText().equals(id)).count()
        >= MOST) {
      throw Refusing.invalid("A task can have at most " + MOST + " receivers.")
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    update(
        "insert into a2a_push (tenant, task, id, push) values (?, ?, ?, ?) on conflict (tenant,"
            + " task, id) do update set push = excluded.push",
        task.tenant(),
        task.id(),
        id,
        Json.tree(push).toString());
  }

  @Override
  public List<Push> of(RunId task) {
    return database.orBusy(
        c ->
            Sql.all(
                c,
                "select push from a2a_push where tenant = ? and task = ? order by id",
                row -> Sql.read(row.getString(1), Push.class),
                task.tenant(),
                task.id()));
  }

  @Override
  public void delete(RunId task, String id) {
    update("delete from a2a_push" + ONE, task.tenant(), task.id(), id);
  }

  /**
   * Starts sending the due notifications. Also deletes receivers and their credentials an hour
   * after their tasks end.
   */
  public void look() {
    update(
        "delete from a2a_push p where due_at < now() - interval '1 h' and (done or not exists"
            + " (select 1 from run_view r where r.tenant = p.tenant and r.id = p.task))");
    database
        .orBusy(
            c ->
                Sql.all(
                    c,
                    DUE,
                    row ->
                        new Due(
                            new RunId(row.getString(1), row.getString(2)),
                            row.getString(3),
                            Sql.read(row.getString(4), Push.class),
                            row.getInt(5),
                            RunStatus.parse(row.getString(6)),
                            row.getString(7))))
        .forEach(it -> Thread.startVirtualThread(() -> send(it)));
  }

  private void send(Due it) {
    try {
      boolean taken = sender.test(it.push(), A2a.state(it.status(), !it.news().isEmpty()));
      if (!taken && it.attempts() < ATTEMPTS) {
        update(
            "update a2a_push set due_at = now() + ? * interval '1 s'" + ONE,
            1 << (it.attempts() - 1),
            it.task().tenant(),
            it.task().id(),
            it.id());
        return;
      }
      if (!taken) {
        LOG.warn(
            "Receiver {} of task {} was not notified after {} failed attempts.",
            it.id(),
            it.task(),
            ATTEMPTS);
      }
      update(
          "update a2a_push set told = ?, done = ?, attempts = 0, due_at = now()" + ONE,
          it.news(),
          it.status().ended(),
          it.task().tenant(),
          it.task().id(),
          it.id());
    } catch (Refusing e) {
      LOG.warn("The notification for task {} will be retried: {}", it.task(), e.getMessage());
    }
  }

  private void update(String sql, Object... parameters) {
    database.orBusy(c -> Sql.update(c, sql, parameters));
  }
}
