package io.signalbox.bench.runs;

import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.ClosedLoopLoad;
import io.signalbox.bench.kit.ExternalCommand;
import io.signalbox.bench.kit.ProgressLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures how many single-row inserts the database commits per second, with pgbench or, if it is
 * not installed, over JDBC.
 */
final class CommitRateProbe {
  private static final Pattern TPS = Pattern.compile("tps = ([0-9.]+) \\(without");
  private static final String INSERT =
      "insert into commit_limit (payload) values (repeat('x', 115))";

  private final BenchPostgres.DatabaseHandle database;
  private final Duration duration;
  private final Optional<String> pgbench = pgbench();

  CommitRateProbe(BenchPostgres.DatabaseHandle database, Duration duration) throws IOException {
    this.database = database;
    this.duration = duration;
    database.execute("create table commit_limit (id bigserial primary key, payload text not null)");
  }

  /** Returns the name of the measuring tool. */
  String tool() {
    return pgbench.isPresent() ? "pgbench" : "jdbc";
  }

  /** Measures the rows per second with the given number of clients. */
  double rowsPerSecond(Path folder, int clients) throws IOException, InterruptedException {
    double rate = pgbench.isPresent() ? byPgbench(pgbench.get(), folder, clients) : byJdbc(clients);
    ProgressLog.print(
        String.format("commit limit (%s), %d clients: %.0f rows/s", tool(), clients, rate));
    return rate;
  }

  private double byPgbench(String program, Path folder, int clients)
      throws IOException, InterruptedException {
    Path script = folder.resolve("insert.sql");
    Files.writeString(script, INSERT + ";\n");
    String output =
        ExternalCommand.run(
            folder,
            duration.plusSeconds(60),
            Map.of("PGPASSWORD", database.password()),
            List.of(
                program,
                "-n",
                "-h",
                "127.0.0.1",
                "-p",
                Integer.toString(database.port()),
                "-U",
                database.user(),
                "-c",
                Integer.toString(clients),
                "-j",
                Integer.toString(Math.min(2, clients)),
                "-T",
                Long.toString(duration.toSeconds()),
                "-f",
                script.toString(),
                database.name()));
    Matcher tps = TPS.matcher(output);
    if (!tps.find()) {
      throw new IOException("The output of pgbench has no rate: " + output);
    }
    return Double.parseDouble(tps.group(1));
  }

  private double byJdbc(int clients) throws IOException, InterruptedException {
    return ClosedLoopLoad.run(
            clients, Duration.ofSeconds(1), duration, _ -> JdbcInserter.open(database))
        .perSecond();
  }

  private record JdbcInserter(Connection connection, PreparedStatement insert)
      implements ClosedLoopLoad.Caller {
    static JdbcInserter open(BenchPostgres.DatabaseHandle database) throws IOException {
      try {
        Connection connection = database.connect();
        return new JdbcInserter(connection, connection.prepareStatement(INSERT));
      } catch (SQLException e) {
        throw new IOException(e);
      }
    }

    @Override
    public void call() throws IOException {
      try {
        insert.executeUpdate();
      } catch (SQLException e) {
        throw new IOException(e);
      }
    }

    @Override
    public void close() throws IOException {
      try {
        connection.close();
      } catch (SQLException e) {
        throw new IOException(e);
      }
    }
  }

  private static Optional<String> pgbench() throws IOException {
    String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
    Stream<Path> folders = Arrays.stream(path.split(":")).filter(f -> !f.isEmpty()).map(Path::of);
    Path debian = Path.of("/usr/lib/postgresql");
    try (Stream<Path> versions =
        Files.isDirectory(debian) ? Files.list(debian) : Stream.<Path>empty()) {
      return Stream.concat(folders, versions.map(v -> v.resolve("bin")))
          .map(folder -> folder.resolve("pgbench"))
          .filter(Files::isExecutable)
          .map(Path::toString)
          .findFirst();
    }
  }
}
