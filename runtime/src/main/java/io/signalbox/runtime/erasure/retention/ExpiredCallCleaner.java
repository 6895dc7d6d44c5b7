package io.signalbox.runtime.erasure.retention;

import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.log.CallChainTable;
import io.signalbox.runtime.modelcall.log.CallExpiryJournal;
import io.signalbox.runtime.modelcall.log.StoppedWriters;
import io.signalbox.runtime.modelcall.store.LoggedCallRemover;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the expired calls of the call log in batches, and then the chains that have no calls
 * left. Each batch is one transaction, so any node can continue after an interruption. Methods
 * block.
 */
public record ExpiredCallCleaner(
    Database database, ContentKeyStore keys, RetentionSettings settings) {
  private static final Logger LOG = LoggerFactory.getLogger(ExpiredCallCleaner.class);

  /** The first batch has this many times as many calls as a batch of runs has runs. */
  private static final int FIRST_BATCH_FACTOR = 10;

  /** Large batches read each index page less often, but hold their locks for longer. */
  private static final Duration BATCH_TIME = Duration.ofSeconds(3);

  private static final int MAX_BATCH = 80_000;

  /** Once a hold or a longer time has been confirmed, no batch is under way that ignores it. */
  private static final String BEGIN_BATCH =
      "set local statement_timeout = '60s'; set local work_mem = '64MB'; lock table legal_hold, call_retention, gateway_retention in share mode";

  /** The source of a lifecycle event ends with the tenant, and its subject is the run. */
  private static final String DELETE_COPIES =
      """
      with gone as not materialized (select cast(? as text) as tenant, cast(? as text[]) as runs),
        hidden as (delete from pseudonym p using gone g where p.tenant = g.tenant and p.run = any (g.runs)
          and exists (select from pseudonym)),
        given_up as (delete from lifecycle_dead_letter d using gone g
          where substring(d.event::text from '"subject":"([^"]+)"') = any (g.runs)
            and strpos(d.event::text, '/' || g.tenant || '","type":') > 0)
      insert into extension_cleanup (extension, tenant, run)
      select extension, tenant, unnest(runs) from erasure_hook, gone on conflict do nothing
      """;

  private static final String EMPTY_CHAINS =
      """
      select id, last_row from call_chain c
      where tenant = ? and last_at < now() - cast(? as interval)
        and (select true from model_call m where m.log_chain = c.id limit 1) is null
        and not exists (select from legal_hold h
          where h.tenant = c.tenant and h.namespace in ('', '%s') and h.run = '')
      """
          .formatted(MessageOrigin.SYSTEM_NAMESPACE);

  /** How far a rule has come. Calls that must stay are thus read only once in a pass. */
  private record Progress(
      CallRetentionRule rule, Optional<CallRetentionRule.ExpiredCall> last, int limit) {}

  private record EmptyChain(long id, int lastRow) {}

  /** Deletes all that has expired, for as long as the condition holds. The tenants take turns. */
  public void clean(BooleanSupplier mayContinue) {
    database.callOrRefuse(StoppedWriters::prune);
    Deque<Progress> pending = new ArrayDeque<>();
    for (CallRetentionRule rule :
        database.callOrRefuse(
            it ->
                CallRetentionRule.findAll(
                    it, PostgresGatewayRetention.findEffective(it, settings)))) {
      pending.add(new Progress(rule, Optional.empty(), FIRST_BATCH_FACTOR * settings.batch()));
    }
    while (!pending.isEmpty() && mayContinue.getAsBoolean()) {
      Progress progress = pending.remove();
      try {
        Optional<Progress> next = database.callBlocking(it -> deleteBatch(it, progress));
        if (next.isPresent()) {
          pending.add(next.get());
        } else {
          dropEmptyChains(progress.rule());
        }
      } catch (SQLException | RuntimeException e) {
        LOG.warn(
            "A cleanup step failed for the model calls of tenant {} and will be retried: {}",
            progress.rule().tenant(),
            e.toString());
      }
    }
  }

  /** Returns the position of the next batch, unless this was the last. */
  private Optional<Progress> deleteBatch(Connection connection, Progress progress)
      throws SQLException {
    CallRetentionRule rule = progress.rule();
    Sql.execute(connection, BEGIN_BATCH);
    Sql.forceIndexScans(connection);
    RetentionSettings effective = PostgresGatewayRetention.findEffective(connection, settings);
    if (!CallRetentionRule.find(connection, effective, rule.tenant()).contains(rule)) {
      return Optional.empty();
    }
    long start = System.nanoTime();
    int limit = progress.limit();
    List<CallRetentionRule.ExpiredCall> calls =
        rule.findExpired(connection, progress.last(), limit);
    if (!calls.isEmpty()) {
      delete(connection, rule, calls);
    }
    long fitting = limit * BATCH_TIME.toNanos() / (System.nanoTime() - start);
    int nextLimit = Math.clamp(fitting, 1, Math.min(2 * limit, MAX_BATCH));
    return calls.size() < limit
        ? Optional.empty()
        : Optional.of(new Progress(rule, Optional.of(calls.getLast()), nextLimit));
  }

  private void delete(
      Connection connection, CallRetentionRule rule, List<CallRetentionRule.ExpiredCall> calls)
      throws SQLException {
    List<String> runs =
        new LoggedCallRemover(connection, keys, rule.tenant())
            .remove(calls.stream().map(CallRetentionRule.ExpiredCall::target).toList());
    Sql.update(connection, DELETE_COPIES, rule.tenant(), runs);
    var ends = calls.stream().map(CallRetentionRule.ExpiredCall::endedAt);
    Instant lastEnd = ends.max(Instant::compareTo).orElseThrow();
    var expiry = new CallExpiryJournal.Expiry(rule.status(), lastEnd, runs.size(), rule.reason());
    CallExpiryJournal.append(connection, rule.tenant(), expiry);
  }

  private void dropEmptyChains(CallRetentionRule rule) throws SQLException {
    Sql.RowMapper<EmptyChain> mapper =
        row -> new EmptyChain(row.getLong("id"), row.getInt("last_row"));
    List<EmptyChain> chains =
        database.callBlocking(
            connection -> {
              Sql.forceIndexScans(connection);
              return Sql.query(
                  connection, EMPTY_CHAINS, mapper, rule.tenant(), rule.keep().toString());
            });
    String reason = "model calls are kept for " + rule.keep();
    for (EmptyChain chain : chains) {
      database.callBlocking(it -> CallChainTable.drop(it, chain.id(), chain.lastRow(), reason));
    }
  }
}
