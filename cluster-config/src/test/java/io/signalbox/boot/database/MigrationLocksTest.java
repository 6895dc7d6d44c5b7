package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that no new index locks a table, because nodes keep writing during a migration, and that
 * each concurrent build can be run again.
 */
class MigrationLocksTest {
  /** Databases hold the checksums of those up to this one, which therefore stay as they are. */
  private static final int SETTLED = 36;

  private static final Path FOLDER = Path.of("../runtime/src/main/resources/db/migration");
  private static final String DROP_INDEX = "drop index concurrently if exists ";
  private static final Pattern INDEX =
      Pattern.compile(
          "(?is)create\\s+(?:unique\\s+)?index\\s++(?!concurrently)[^;]*?\\bon\\s+(\\w+)");

  private static List<String> locked(String sql) {
    return INDEX
        .matcher(sql)
        .results()
        .map(it -> it.group(1))
        .filter(table -> !sql.matches("(?s).*create (unlogged )?table " + table + " .*"))
        .toList();
  }

  /** Returns the statements of a script without a transaction that could fail in a second run. */
  private static List<String> unrepeatable(String sql) {
    String code = sql.replaceAll("--.*", "").replaceAll("\\s+", " ").toLowerCase(Locale.ROOT);
    List<String> statements = Stream.of(code.split(";")).map(String::strip).toList();
    if (!code.contains(" concurrently ")) {
      return List.of();
    }
    List<String> found = new ArrayList<>();
    String previous = "";
    for (String statement : statements) {
      String drop =
          statement.replaceFirst("^create index concurrently (\\w+) .*", DROP_INDEX + "$1");
      if (!statement.isEmpty() && !statement.startsWith(DROP_INDEX) && !drop.equals(previous)) {
        found.add(statement);
      }
      previous = statement;
    }
    return found;
  }

  @Test
  void aScriptWithoutATransactionOnlyDropsAndBuildsIndexes() throws IOException {
    String build = "create index concurrently a on old (x)";
    assertThat(unrepeatable(DROP_INDEX + "a; " + build + ";")).isEmpty();
    assertThat(unrepeatable(DROP_INDEX + "b; " + build + "; drop table old;"))
        .containsExactly(build, "drop table old");
    try (Stream<Path> files = Files.list(FOLDER)) {
      for (Path file : files.toList()) {
        assertThat(unrepeatable(Files.readString(file))).as(file.toString()).isEmpty();
      }
    }
  }

  @Test
  void anIndexOnAnOldTableIsBuiltConcurrently() throws IOException {
    assertThat(locked("create index a on old (x); create index concurrently b on other (x);"))
        .containsExactly("old");
    try (Stream<Path> files = Files.list(FOLDER)) {
      for (Path file : files.toList()) {
        String name = FOLDER.relativize(file).toString();
        if (Integer.parseInt(name.substring(1, name.indexOf('_'))) > SETTLED) {
          assertThat(locked(Files.readString(file))).as(name).isEmpty();
        }
      }
    }
  }
}
