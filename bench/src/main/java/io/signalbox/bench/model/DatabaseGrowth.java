package io.signalbox.bench.model;

import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.traffic.CallTally;
import io.signalbox.bench.traffic.TrafficGenerator;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How much the database grew during one conversation, or for unrelated calls.
 *
 * @param conversationBytes 0 if the calls were unrelated
 * @param tables the bytes by table, largest first, with indexes, TOAST and dead rows
 */
record DatabaseGrowth(
    int turns,
    CallTally.Totals calls,
    long conversationBytes,
    long bytes,
    Map<String, Long> tables) {
  private static final int STABLE_SECONDS = 3;
  private static final int MAX_SECONDS = 30;
  private static final String SIZES =
      """
      select relname, pg_total_relation_size(oid) from pg_class
      where relkind = 'r' and relnamespace not in ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)\
      """;

  String describeTarget() {
    return conversationBytes == 0
        ? "storage: a call of 1 kB stores at most 2.5 kB"
        : turns + " turns: growth at most 3 times the conversation plus 6 kB per call";
  }

  String describeTraffic() {
    return conversationBytes == 0
        ? "storage: %d unrelated calls of 1 kB".formatted(turns)
        : "turns: %d turns that end at %d kB".formatted(turns, conversationBytes / 1000);
  }

  long allowedBytes() {
    return conversationBytes == 0 ? 2_500L * turns : 3 * conversationBytes + 6_000L * turns;
  }

  /** Measures the planned workloads in a gateway that has served nothing else. */
  static List<DatabaseGrowth> measure(
      SignalboxUnderTest gateway, TrafficGenerator traffic, ModelBenchPlan plan)
      throws IOException, InterruptedException {
    // Otherwise the result would depend on when a vacuum happens to make space reusable.
    gateway.database().execute("alter system set autovacuum = off");
    gateway.database().execute("select pg_reload_conf()");
    // This allocates the first pages and the free space map (24 kB) of every table that a call
    // writes to.
    traffic.conversation(200, 1_000);
    List<DatabaseGrowth> growths = new ArrayList<>();
    if (plan.workloads().contains(ModelWorkload.TURNS)) {
      for (int turns : plan.quick() ? List.of(200) : List.of(200, 2_000)) {
        ProgressLog.print("signalbox: a conversation of " + turns + " turns");
        Map<String, Long> before = readSettledSizes(gateway);
        TrafficGenerator.ConversationTotals sent = traffic.conversation(turns, 1_000);
        growths.add(since(before, gateway, turns, sent.calls(), sent.bytes()));
      }
    }
    if (plan.workloads().contains(ModelWorkload.STORAGE)) {
      ProgressLog.print("signalbox: unrelated calls");
      traffic.fill(4, 500, 1_000); // A cold node would refuse some of the measured calls.
      Map<String, Long> before = readSettledSizes(gateway);
      CallTally.Totals calls = traffic.unrelated(150, 1_000, plan.round().multipliedBy(8));
      growths.add(since(before, gateway, calls.answered() + calls.failed(), calls, 0));
    }
    return growths;
  }

  private static DatabaseGrowth since(
      Map<String, Long> before,
      SignalboxUnderTest gateway,
      int turns,
      CallTally.Totals calls,
      long conversationBytes)
      throws IOException, InterruptedException {
    Map<String, Long> growth = readSettledSizes(gateway);
    growth.replaceAll((table, size) -> size - before.getOrDefault(table, 0L));
    Map<String, Long> tables = new LinkedHashMap<>();
    growth.entrySet().stream()
        .filter(it -> it.getValue() != 0)
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .forEach(it -> tables.put(it.getKey(), it.getValue()));
    long bytes = tables.values().stream().mapToLong(Long::longValue).sum();
    return new DatabaseGrowth(turns, calls, conversationBytes, bytes, tables);
  }

  /** Returns the sizes once the views are current and no table has grown for a few seconds. */
  static Map<String, Long> readSettledSizes(SignalboxUnderTest gateway)
      throws IOException, InterruptedException {
    gateway.settle();
    // These tables keep a few megabytes for reuse, however many calls pass through them.
    gateway.database().execute("vacuum full call_stage, call_open");
    try (Connection connection = gateway.database().connect()) {
      Map<String, Long> sizes = readSizes(connection);
      for (int waited = 0, stable = 0; stable < STABLE_SECONDS && waited < MAX_SECONDS; waited++) {
        Thread.sleep(1_000);
        Map<String, Long> next = readSizes(connection);
        stable = next.equals(sizes) ? stable + 1 : 0;
        sizes = next;
      }
      return sizes;
    } catch (SQLException e) {
      throw new IOException("The sizes of the tables cannot be read: " + e.getMessage(), e);
    }
  }

  private static Map<String, Long> readSizes(Connection connection) throws SQLException {
    Map<String, Long> sizes = new TreeMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(SIZES)) {
      while (rows.next()) {
        sizes.merge(rows.getString(1), rows.getLong(2), Long::sum);
      }
    }
    return sizes;
  }
}
