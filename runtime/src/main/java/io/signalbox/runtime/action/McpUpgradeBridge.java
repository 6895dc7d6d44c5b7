package io.signalbox.runtime.action;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.action.ActionNews;
import io.signalbox.protocol.action.McpRequestLog;
import io.signalbox.protocol.action.McpRequestQueue;
import io.signalbox.protocol.run.RunView;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PolledQuery;
import io.signalbox.runtime.storage.Sql;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Carries waiting MCP requests across an upgrade from release 0.5, which keeps its invitations in
 * the table {@code owed_answer}. It copies them into the record of actions, and back until format
 * level 9. Once that table is empty at level 9, it only delegates. Thread-safe.
 */
public final class McpUpgradeBridge implements McpRequestLog {
  private static final String EXPIRED =
      " from owed_answer where since < now() - interval '30 days'";

  private static final String UNCOPIED =
      """
      select run from owed_answer o where tenant = ? and call = ? and not exists (select from action a
        where (a.tenant, a.run) = (o.tenant, o.run) and invitation is not null)
      """;
  private static final String INVITE =
      """
      insert into owed_answer (tenant, call, run) values (?, ?, ?)
      on conflict (tenant, call) do update set run = excluded.run, since = now()
      """;
  private static final String DELETE_TOLD =
      """
      delete from owed_answer where (tenant, run) in (select tenant, request from action
        where tenant = ? and answer_run = ? and answer_run <> request
          and answer_news not in ('none', 'progress', 'outcome'))
      """;

  private final McpRequestLog log;
  private final Database database;
  private final BooleanSupplier isFinalized;
  private final PolledQuery invitations;
  private final PolledQuery expired;
  private volatile boolean isNeeded = true;

  public McpUpgradeBridge(McpRequestLog log, Database database, BooleanSupplier isFinalized) {
    this.log = log;
    this.database = database;
    this.isFinalized = isFinalized;
    Duration interval = Duration.ofSeconds(2);
    this.invitations =
        database.poller().register("invitations", interval, "select 1 from owed_answer limit 1");
    this.expired =
        database.poller().register("expired invitations", interval, "select min(since)" + EXPIRED);
  }

  /** Deletes expired invitations, and notices that none is left. It blocks. */
  public void sweep() {
    if (expired.isDue()) {
      update("delete" + EXPIRED);
    }
    isNeeded = !isFinalized.getAsBoolean() || invitations.mayHaveRows();
  }

  @Override
  public Optional<Earlier> begin(Request request, boolean onlyEqual) {
    findRun(UNCOPIED, request.run().tenant(), request.key())
        .ifPresent(it -> log.invite(request, it));
    return log.begin(request, onlyEqual);
  }

  @Override
  public McpRequestQueue changeQueue(Request request, UnaryOperator<McpRequestQueue> change) {
    return log.changeQueue(request, change);
  }

  @Override
  public List<String> findLaterWrites(
      Request request, RunView earlier, BiPredicate<String, Instant> outlasted) {
    return log.findLaterWrites(request, earlier, outlasted);
  }

  @Override
  public void dismiss(RunId earlier) {
    update("delete from owed_answer where tenant = ? and run = ?", earlier.tenant(), earlier.id());
    log.dismiss(earlier);
  }

  @Override
  public void offer(RunId request, String earlier, ActionNews news) {
    log.offer(request, earlier, news);
  }

  @Override
  public void invite(Request request, String run) {
    log.invite(request, run);
    if (!isFinalized.getAsBoolean()) {
      update(INVITE, request.run().tenant(), request.key(), run);
    }
  }

  @Override
  public void end(RunId request, Ending ending) {
    log.end(request, ending);
    if (ending == Ending.RECEIVED) {
      update(DELETE_TOLD, request.tenant(), request.id());
    }
  }

  private Optional<String> findRun(String sql, Object... parameters) {
    return isNeeded
        ? database.callOrRefuse(it -> Sql.first(it, sql, row -> row.getString("run"), parameters))
        : Optional.empty();
  }

  private void update(String sql, Object... parameters) {
    if (isNeeded) {
      database.callOrRefuse(it -> Sql.update(it, sql, parameters));
    }
  }
}
