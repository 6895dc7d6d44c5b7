package io.signalbox.boot.postgres;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out from the server's logs why it stopped, because pg_ctl reports only that it did. */
record PostgresLogReader(PostgresLayout layout, Optional<String> earlierError) {
  private static final Logger log = LoggerFactory.getLogger(PostgresLogReader.class);

  /** Returns a reader that ignores what has been logged so far. */
  static PostgresLogReader open(PostgresLayout layout) {
    return new PostgresLogReader(layout, read(layout));
  }

  /** Returns the last fatal log line and the name of its file. */
  Optional<String> lastFatalError() {
    return read(layout).filter(it -> !earlierError.equals(Optional.of(it)));
  }

  private static Optional<String> read(PostgresLayout layout) {
    try (Stream<Path> files = Files.list(layout.cluster().resolve("log"))) {
      Stream<Path> newest =
          files.max(Comparator.comparingLong(file -> file.toFile().lastModified())).stream();
      // Errors from before the server opened its log are in the start log. Lines begin with the
      // time, so they sort chronologically.
      return Stream.concat(newest, Stream.of(layout.log()))
          .flatMap(PostgresLogReader::lastFatalLine)
          .max(Comparator.naturalOrder());
    } catch (IOException | UncheckedIOException e) {
      // The caller falls back to its own error.
      log.debug("Could not read the logs of {}.", layout.cluster(), e);
      return Optional.empty();
    }
  }

  private static Stream<String> lastFatalLine(Path file) {
    try (Stream<String> lines = Files.lines(file)) {
      var fatal = lines.filter(line -> line.contains("FATAL:") || line.contains("PANIC:"));
      return fatal.reduce((_, later) -> later).map(line -> line + " (" + file + ")").stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
