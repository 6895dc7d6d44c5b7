package io.signalbox.bench.counts;

import com.google.common.reflect.Reflection;
import io.signalbox.bench.kit.BenchPostgres;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A JDBC driver that passes everything to PostgreSQL, and records the transactions of one database
 * with the code that sent them. It can hold back the batches of the call log and of the views, so
 * that each handles a whole operation at once.
 */
final class CountingDriver extends org.postgresql.Driver implements AutoCloseable {
  private static final Pattern WRITE =
      Pattern.compile("(?i)\\b(insert\\s+into|delete\\s+from|update\\s+\\w+(\\s+\\w+)?\\s+set)\\b");

  /**
   * The statements of these classes and methods depend on time and not on the number of operations.
   * They poll, keep connections alive, or renew a cache that expires.
   */
  private static final Set<String> PERIODIC =
      Set.of(
          "ApiKeyTable.findHolder",
          "ApiKeyTable.findHolders",
          "ApiKeyTable.recordUse",
          "BackgroundLoops",
          "CallLogRecovery",
          "CallLogWorkers.sendHeartbeat",
          "DatabaseSessions",
          "EventStore.trim",
          "JdbcUserConnectionStore.findEnded",
          "NodeRegistry",
          "PostgresHeldReplyStore.findTenants",
          "PrimaryConnections",
          "TenantCatalogCache.allVersions",
          "TenantCatalogCache.versions",
          "WriteProbe");

  /** These classes merge the requests that happen to meet, so each request counts by itself. */
  private static final Set<String> MERGING = Set.of("BatchingJournalDao", "BatchingSnapshotDao");

  private static final Set<String> PLUMBING = Set.of("CountingDriver", "Sql", "BulkRows");

  private final String database;
  private final Driver replaced;

  // This object's lock guards these fields.
  private final List<SentTransaction> recorded = new ArrayList<>();
  private WorkStage allowed = WorkStage.VIEWS;
  private int open;

  /** The stages of an operation's database work, in their order. */
  enum WorkStage {
    REQUEST,
    CALL_LOG,
    VIEWS
  }

  /** The statements of one transaction, each as its sender and the beginning of its text. */
  record SentTransaction(List<String> statements, boolean writes) {}

  /** Takes the place of PostgreSQL's driver until it is closed. */
  CountingDriver(BenchPostgres.DatabaseHandle database) throws SQLException {
    this.database = ":" + database.port() + "/" + database.name();
    this.replaced = DriverManager.getDriver(database.url());
    DriverManager.registerDriver(this);
    DriverManager.deregisterDriver(replaced);
  }

  @Override
  public @Nullable Connection connect(String url, @Nullable Properties properties)
      throws SQLException {
    Connection real = super.connect(url, properties);
    return real != null && url.contains(database)
        ? Reflection.newProxy(Connection.class, new CountedConnection(real))
        : real;
  }

  /** Lets the transactions of this stage and of the earlier ones begin. */
  synchronized void allow(WorkStage stage) {
    allowed = stage;
    notifyAll();
  }

  synchronized boolean hasOpenTransactions() {
    return open > 0;
  }

  /** Returns the transactions that have ended since the last call. */
  synchronized List<SentTransaction> drain() {
    List<SentTransaction> all = List.copyOf(recorded);
    recorded.clear();
    return all;
  }

  private synchronized void begin(WorkStage stage) throws InterruptedException {
    while (stage.compareTo(allowed) > 0) {
      wait();
    }
    open++;
  }

  private synchronized void end(List<SentTransaction> counted) {
    recorded.addAll(counted);
    open--;
  }

  @Override
  public void close() throws SQLException {
    DriverManager.registerDriver(replaced);
    DriverManager.deregisterDriver(this);
  }

  private static Object forward(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  /** Returns our classes on this thread's stack from the innermost, each also with its method. */
  private static List<String> findSenders() {
    List<String> senders = new ArrayList<>();
    for (StackTraceElement frame : new Throwable().getStackTrace()) {
      String file = String.valueOf(frame.getFileName()).replace(".java", "");
      if (frame.getClassName().startsWith("io.signalbox.") && !PLUMBING.contains(file)) {
        senders.add(file);
        senders.add(file + "." + frame.getMethodName().replaceAll("lambda\\$|\\$.*", ""));
      }
    }
    return senders;
  }

  private static WorkStage stageOf(List<String> senders) {
    // The recovery would take over the entries of a call log that is held back.
    if (senders.contains("ViewBatchProcessor") || senders.contains("CallLogRecovery")) {
      return WorkStage.VIEWS;
    }
    return senders.contains("CallLogApplier") ? WorkStage.CALL_LOG : WorkStage.REQUEST;
  }

  private final class CountedConnection implements InvocationHandler {
    private final Connection real;
    private final List<String> statements = new ArrayList<>();
    private WorkStage stage = WorkStage.REQUEST;
    private boolean isPeriodic;
    private boolean writes;

    CountedConnection(Connection real) {
      this.real = real;
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
      String name = method.getName();
      if (name.equals("equals")) {
        return proxy == arguments[0];
      }
      try {
        Object result = forward(real, method, arguments);
        if (result instanceof Statement statement) {
          String sql = name.startsWith("prepare") ? (String) arguments[0] : "";
          return Reflection.newProxy(
              method.getReturnType(), new CountedStatement(this, statement, sql));
        }
        if (name.endsWith("Savepoint")) {
          add(findSenders(), name);
        }
        return result;
      } finally {
        if (arguments == null && name.matches("commit|rollback|close") && !statements.isEmpty()) {
          statements.addAll(List.of("begin", name));
          finish(1);
        }
      }
    }

    void add(List<String> senders, String sql) throws InterruptedException {
      if (statements.isEmpty()) {
        stage = stageOf(senders);
        isPeriodic = true;
        writes = false;
        begin(stage);
      }
      isPeriodic &=
          !senders.contains("ViewBatchProcessor") && !Collections.disjoint(senders, PERIODIC);
      writes |= WRITE.matcher(sql).find();
      String sender = senders.isEmpty() ? "a library" : senders.getFirst();
      for (String part : sql.replaceAll("\\s+", " ").split("; ?(?=[a-z])", -1)) {
        statements.add("%s: %.50s".formatted(sender, part.strip()));
      }
    }

    void finish(int requests) {
      // A batch that writes nothing has only looked for work.
      boolean counts = !isPeriodic && (writes || stage == WorkStage.REQUEST);
      end(
          Collections.nCopies(
              counts ? requests : 0, new SentTransaction(List.copyOf(statements), writes)));
      statements.clear();
    }
  }

  private static final class CountedStatement implements InvocationHandler {
    private final CountedConnection connection;
    private final Statement real;
    private final String prepared;
    private int longestArray = 1;

    CountedStatement(CountedConnection connection, Statement real, String prepared) {
      this.connection = connection;
      this.real = real;
      this.prepared = prepared;
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
      if (method.getName().matches("setArray|setObject")) {
        Object value = arguments[1] instanceof java.sql.Array it ? it.getArray() : arguments[1];
        longestArray = Math.max(longestArray, value instanceof Object[] all ? all.length : 1);
      }
      if (!method.getName().startsWith("execute")) {
        return forward(real, method, arguments);
      }
      List<String> senders = findSenders();
      boolean commits = connection.real.getAutoCommit();
      connection.add(senders, arguments == null ? prepared : (String) arguments[0]);
      try {
        return forward(real, method, arguments);
      } finally {
        if (commits) {
          connection.finish(Collections.disjoint(senders, MERGING) ? 1 : longestArray);
        }
      }
    }
  }
}
