package io.signalbox.bench.counts;

import io.signalbox.bench.counts.CountingDriver.SentTransaction;
import io.signalbox.bench.counts.CountingDriver.WorkStage;
import io.signalbox.protocol.support.concurrent.AnalysedCharacters;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.testing.TestTime;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Counts the database work of one operation in a gateway that runs in this JVM. The operation runs
 * alone, then the call log applies it, and then the views read it. Each stage ends when the gateway
 * has nothing left to do, so the counts do not depend on the machine's speed.
 *
 * @param observer a connection that the driver does not count
 */
record OperationCounter(CountingDriver driver, Connection observer) {
  private static final int AGREEING_SAMPLES = 3;
  private static final int MAX_SAMPLES = 20;
  private static final int IDLE_LOOKS = 3;
  private static final Duration TIMEOUT = TestTime.scale(Duration.ofMinutes(1));
  private static final String UNREAD_ROWS =
      "select from event_journal_live j, view_offset o where o.name = 'views' and (j.xid, j.ordering) > (o.xid, o.ordering)";

  /** Builds the query for the size of all rows. Problems are summed up by a timer. */
  private static final String SIZE_QUERY =
      """
      select 'select ' || string_agg(
        format('(select coalesce(sum(pg_column_size(t.*)), 0) from only %I t)', relname), ' + ') || ' as bytes' as query
      from pg_class where relkind = 'r' and relnamespace = 'public'::regnamespace and relname !~ '^(problem|call_sample|call_total)'
      """;

  interface CountedOperation {
    void run() throws IOException, SQLException;
  }

  /** The statements, which include BEGIN and COMMIT, and the transactions that write. */
  record SqlCounts(int statements, int commits) {
    static SqlCounts of(List<SentTransaction> all) {
      return new SqlCounts(
          all.stream().mapToInt(it -> it.statements().size()).sum(),
          (int) all.stream().filter(SentTransaction::writes).count());
    }
  }

  /**
   * The work of one operation.
   *
   * @param batches the work of the call log and the views, which operations share under load
   * @param bytes the growth of all rows, without indexes
   */
  record OperationCounts(SqlCounts request, SqlCounts batches, long bytes, String listing) {}

  /** Repeats the operation until samples agree, because a cache is sometimes filled or renewed. */
  OperationCounts count(CountedOperation preparation, CountedOperation operation)
      throws IOException, SQLException {
    List<OperationCounts> samples = new ArrayList<>();
    while (samples.size() < MAX_SAMPLES) {
      preparation.run();
      OperationCounts last = sample(operation);
      // The log explains a count that varies.
      System.out.println("SAMPLE " + last);
      samples.add(last);
      List<OperationCounts> agreeing =
          samples.stream()
              .filter(
                  it -> it.request().equals(last.request()) && it.batches().equals(last.batches()))
              .sorted(Comparator.comparingLong(OperationCounts::bytes))
              .toList();
      if (agreeing.size() == AGREEING_SAMPLES) {
        return agreeing.get(AGREEING_SAMPLES / 2);
      }
    }
    throw new AssertionError(
        "The counts vary. CountingDriver.PERIODIC may lack a task: " + samples);
  }

  /** Returns the characters that are analysed for an operation, also after its answer. */
  long countAnalysed(CountedOperation operation) throws IOException, SQLException {
    awaitBatches();
    long before = AnalysedCharacters.total();
    operation.run();
    awaitBatches();
    long analysed = AnalysedCharacters.total() - before;
    System.out.println("ANALYSED " + analysed);
    return analysed;
  }

  private OperationCounts sample(CountedOperation operation) throws IOException, SQLException {
    awaitBatches();
    long bytesBefore = storedBytes();
    List<SentTransaction> request;
    try {
      driver.allow(WorkStage.REQUEST);
      awaitIdle();
      driver.drain();
      operation.run();
      awaitIdle();
      request = driver.drain();
      driver.allow(WorkStage.CALL_LOG);
      awaitBatches();
    } finally {
      driver.allow(WorkStage.VIEWS);
    }
    List<SentTransaction> batches = driver.drain();
    String listing = "\nThe request:\n" + list(request) + "The batches:\n" + list(batches);
    return new OperationCounts(
        SqlCounts.of(request), SqlCounts.of(batches), storedBytes() - bytesBefore, listing);
  }

  private void awaitBatches() {
    awaitIdle();
    awaitNoRows("select from call_stage");
    awaitIdle();
    driver.allow(WorkStage.VIEWS);
    awaitNoRows(UNREAD_ROWS);
    awaitIdle();
  }

  void awaitNoRows(String sql) {
    await("this query finds no rows: " + sql, () -> !hasRows(sql));
  }

  private boolean hasRows(String sql) {
    try {
      return Sql.exists(observer, sql);
    } catch (SQLException e) {
      throw new AssertionError("This query failed: " + sql, e);
    }
  }

  /** Work can pass from one thread to another during a look, so several looks must find none. */
  private void awaitIdle() {
    await(
        "the gateway is idle",
        () ->
            IntStream.range(0, IDLE_LOOKS)
                .noneMatch(_ -> driver.hasOpenTransactions() || hasOtherRunnableThread()));
  }

  /** Unlike Java, Linux also reports a thread that has been woken and waits for a processor. */
  private static boolean hasOtherRunnableThread() {
    File[] threads = Objects.requireNonNull(new File("/proc/self/task").listFiles());
    return Stream.of(threads).filter(OperationCounter::isRunnable).count() > 1;
  }

  private static boolean isRunnable(File thread) {
    try {
      String stat = Files.readString(thread.toPath().resolve("stat"));
      return (stat.contains(") R ") || stat.contains(") D ")) && !stat.contains("CompilerThre");
    } catch (IOException _) {
      return false;
    }
  }

  private static void await(String description, BooleanSupplier condition) {
    if (!Blocking.pollUntil(TIMEOUT, Duration.ofMillis(10), condition)) {
      throw new AssertionError("The test timed out while it waited until " + description);
    }
  }

  private long storedBytes() throws SQLException {
    String query = Sql.single(observer, SIZE_QUERY, row -> row.getString("query"));
    return Sql.single(observer, query, row -> row.getLong("bytes"));
  }

  private static String list(List<SentTransaction> transactions) {
    Map<String, Integer> counts = new TreeMap<>();
    transactions.forEach(it -> it.statements().forEach(sql -> counts.merge(sql, 1, Integer::sum)));
    StringBuilder text = new StringBuilder();
    counts.forEach((sql, count) -> text.append("%4d x %s%n".formatted(count, sql)));
    return text.toString();
  }
}
