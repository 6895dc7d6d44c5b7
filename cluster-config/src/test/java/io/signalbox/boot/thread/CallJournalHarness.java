package io.signalbox.boot.thread;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.thread.CallJournalFixture.Call;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.modelcall.log.CallLogSettings;
import io.signalbox.runtime.modelcall.store.CallLogBarrier;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Gives each test a tenant and one node of the call log, and lets it start more. */
abstract class CallJournalHarness {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  @TempDir static Path folder;
  static final Duration LONG = Duration.ofMinutes(1);

  final ThreadFixture threads;
  final Path spool;
  final List<CallJournalFixture> nodes = new ArrayList<>();
  final CallJournalFixture node;
  private final Logger logger =
      (Logger) LoggerFactory.getLogger("io.signalbox.runtime.modelcall.log");
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

  CallJournalHarness() throws IOException {
    threads = new ThreadFixture(DATABASE.database(), folder);
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(lines);
    spool = folder.resolve(threads.tenant);
    sql("truncate call_writer, call_stage, call_open");
    node = startNode(1 << 20, LONG, LONG);
  }

  @AfterEach
  void stopNodes() {
    nodes.forEach(CallJournalFixture::close);
    logger.detachAppender(lines);
    logger.setLevel(null);
  }

  boolean hasLogged(String text) {
    return lines.list.stream().anyMatch(it -> it.getFormattedMessage().contains(text));
  }

  CallJournalFixture startNode(long maxSpoolBytes, Duration lostAfter, Duration maxWait) {
    nodes.add(
        new CallJournalFixture(
            threads, new CallLogSettings(spool, maxSpoolBytes, lostAfter), maxWait));
    return nodes.getLast();
  }

  Path spoolFile() {
    return spool.resolve(node.id + ".spool");
  }

  void sql(String statement) {
    threads.database.callOrRefuse(it -> Sql.update(it, statement));
  }

  /** Verifies the audit log, and returns the actions that its search shows for the call. */
  List<String> verifiedActions(Call call) {
    AuditArchive audit = node.audit();
    var search =
        new AuditArchive.Search(
            threads.tenant,
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(call.facts().run().id()),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            10);
    // The search comes first, so that it has to wait for the call by itself.
    List<String> actions = Blocking.await(audit.search(search)).findValuesAsText("action");
    assertThat(node.violations()).isEmpty();
    return actions;
  }

  void assertCounted(long calls, long cost) {
    CallLogBarrier.await(threads.database);
    assertThat(threads.number("select count(*) from model_call where tenant = ?", threads.tenant))
        .isEqualTo(calls);
    for (String table : List.of("model_call", "model_usage", "budget_share_usage")) {
      assertThat(
              threads.number(
                  "select sum(cost_micros) from " + table + " where tenant = ?", threads.tenant))
          .as(table)
          .isEqualTo(cost);
    }
  }

  static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + LONG.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - deadline).as("the time beyond the deadline").isNegative();
      Blocking.pause(Duration.ofMillis(10));
    }
  }
}
