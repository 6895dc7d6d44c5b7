package io.signalbox.boot.thread;

import com.google.common.reflect.Reflection;
import com.typesafe.config.ConfigFactory;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.CallJournal;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.outage.OutageDetector;
import io.signalbox.protocol.outage.OutageSettings;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.ShareCharge;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.runtime.RuntimeSettings;
import io.signalbox.runtime.audit.JdbcAuditArchive;
import io.signalbox.runtime.erasure.retention.PostgresCallRetention;
import io.signalbox.runtime.modelcall.log.CallLogSettings;
import io.signalbox.runtime.modelcall.log.LoggedCallReader;
import io.signalbox.runtime.modelcall.log.PostgresCallJournal;
import io.signalbox.runtime.modelcall.store.CallLogBarrier;
import io.signalbox.runtime.modelcall.store.PostgresThreadStore;
import io.signalbox.runtime.storage.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/** One start of a node's call log, whose connection to the database a test can disturb. */
final class CallJournalFixture implements AutoCloseable {
  static final long COST = 100;
  static final long ESTIMATE = 7;

  final long id = ThreadLocalRandom.current().nextLong();
  final Database database;
  final PostgresCallJournal journal;
  final AtomicInteger answersToLose = new AtomicInteger();
  volatile boolean mayApply = true;
  private final ThreadFixture threads;
  private final DatabaseOutage outage;

  CallJournalFixture(ThreadFixture threads, CallLogSettings settings, Duration maxWait) {
    this.threads = threads;
    outage =
        new DatabaseOutage(
            new OutageSettings(maxWait, Duration.ofHours(1), List.of(), true), System::nanoTime);
    database =
        new Database(
            Reflection.newProxy(DataSource.class, (_, _, _) -> connect()),
            threads.database.threads());
    journal =
        new PostgresCallJournal(
            id,
            database,
            threads.keys,
            new PostgresThreadStore(database, threads.keys, Runnable::run),
            outage,
            settings);
  }

  private Connection connect() throws SQLException {
    String thread = Thread.currentThread().getName();
    if (outage.isAway() || (thread.endsWith("apply") && !mayApply)) {
      throw new SQLException("The connection was refused.", "08001");
    }
    Connection real = threads.database.pool().getConnection();
    if (!thread.endsWith("commit") || answersToLose.getAndDecrement() <= 0) {
      return real;
    }
    return Reflection.newProxy(
        Connection.class,
        (_, method, arguments) -> {
          Object result = method.invoke(real, arguments);
          if (method.getName().equals("close")) {
            CallLogBarrier.await(threads.database);
            throw new SQLException("The connection broke after the commit.", "08006");
          }
          return result;
        });
  }

  AuditArchive audit() {
    RuntimeSettings settings =
        RuntimeSettings.from(ConfigFactory.load().getConfig("signalbox.runtime"));
    return new JdbcAuditArchive(
        threads.database,
        settings.audit(),
        threads.keys,
        _ -> new CompletableFuture<>(),
        _ -> new CompletableFuture<>(),
        new PostgresCallRetention(threads.database, settings.retention()));
  }

  /** Verifies the audit log, and returns the entities that fail. */
  List<String> violations() {
    CallLogBarrier.await(threads.database);
    return Blocking.await(audit().verify(threads.tenant)).path("broken").findValuesAsText("id");
  }

  void setAway(boolean away) {
    OutageDetector detector = outage.detector();
    detector.end(OutageDetector.Path.PROBE, detector.begin(OutageDetector.Path.PROBE), !away);
  }

  Call open(boolean mayContinue, String... messages) {
    return open(mayContinue, ThreadFixture.chat(messages));
  }

  Call open(boolean mayContinue, ClientRequest sent) {
    RunId run = new RunId(threads.tenant, UUID.randomUUID().toString());
    var open =
        journal.open(
            new ThreadStore.Submission(run, ThreadFixture.OWNER, Optional.empty(), sent, true),
            mayContinue);
    var request = new CallStart.Request(ModelApi.CHAT, open.request(), true, Map.of());
    return new Call(
        threads,
        open,
        new CallStart(
            run,
            Instant.now(),
            Caller.named(ThreadFixture.CALLER),
            Optional.empty(),
            "m",
            "m",
            "node",
            request));
  }

  @Override
  public void close() {
    setAway(true);
    journal.close();
  }

  record Call(ThreadFixture threads, CallJournal.OpenCall open, CallStart facts) {
    ThreadFixture.StoredCall stored() {
      return new ThreadFixture.StoredCall(facts.run(), open.request());
    }

    Call start() {
      open.start(facts, attempts("openai/m", ESTIMATE), charges(ESTIMATE));
      return this;
    }

    Call end() {
      return end("openai/m", new Outcome.Succeeded(Json.object().put("model", "m"), Usage.NONE));
    }

    Call end(String model, Outcome outcome) {
      return end(model, CallEnd.of(Instant.now(), outcome));
    }

    Call end(String model, CallEnd end) {
      String id = facts.run().id();
      var response =
          new ThreadStore.Response(
              id,
              Optional.of(RawJson.serialize(Json.object().put("text", "done"))),
              List.of(id),
              false);
      open.end(facts, end, attempts(model, COST), Optional.of(response), charges(COST));
      return this;
    }

    LoggedCall find() {
      CallLogBarrier.await(threads.database);
      return threads
          .database
          .callOrRefuse(it -> LoggedCallReader.find(it, threads.keys, facts.run()))
          .orElseThrow();
    }

    private List<ModelCallRecord> attempts(String model, long cost) {
      return List.of(threads.attempt(stored(), model, TokenUsage.of(cost, 0), facts.at()));
    }

    private static List<ShareCharge> charges(long cost) {
      return List.of(new ShareCharge(List.of(1L), new QuotaAmounts(1, 0, cost, 0)));
    }
  }
}
