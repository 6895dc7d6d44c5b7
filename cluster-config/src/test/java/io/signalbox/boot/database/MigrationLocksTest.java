package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that no new index locks a table, because nodes keep writing during a migration. */
class MigrationLocksTest {
  /** Databases hold the checksums of those up to this one, which therefore stay as they are. */
  private static final int SETTLED = 36;

  private static final Path FOLDER = Path.of("../runtime/src/main/resources/db/migration");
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
