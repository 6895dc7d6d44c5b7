package io.signalbox.boot.database;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.DatabaseSettings;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.testing.TestTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PasswordPluginTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final String PASSWORD = " pä$s & *;=% ";

  @TempDir Path folder = Path.of("unset");

  @BeforeAll
  static void createRole() throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password());
        Statement statement = connection.createStatement()) {
      statement.execute(
          "set scram_iterations = 1; create role plugin login password '%s'".formatted(PASSWORD));
    }
  }

  @Test
  void aFileIsReadAsEditorsSaveIt() throws Exception {
    Path file = Files.writeString(folder.resolve("a password&b=c"), "earlier");
    DatabaseAddress address = address(Map.of("password-file", file.toString()));
    assertThatThrownBy(() -> connect(address)).hasMessageContaining("authentication failed");
    for (byte[] content :
        List.of(
            PASSWORD.getBytes(UTF_8),
            (PASSWORD + "\n\n").getBytes(UTF_8),
            ("\uFEFF" + PASSWORD + "\r\n").getBytes(UTF_8),
            ("\uFEFF" + PASSWORD + "\r\n").getBytes(UTF_16LE))) {
      Files.write(file, content);
      connect(address);
    }
    for (String content : List.of("", "user\nsecret", PASSWORD, "a".repeat(70_000))) {
      Files.writeString(file, content, ISO_8859_1);
      assertThatThrownBy(() -> connect(address))
          .hasMessage(
              "The password file %s must be one line of UTF-8 text, of at most 64 KiB.", file);
    }
    Files.delete(file);
    assertThatThrownBy(() -> connect(address)).hasMessageContaining("cannot be read");
  }

  @Test
  void aCommandGetsItsArgumentsUnchangedAndNoInput() throws Exception {
    Path file = Files.writeString(folder.resolve("$HOME; * & 'a' +%20"), PASSWORD + "\n");
    connect(address(Map.of("password-command", List.of("cat", "-", file.toString()))));
  }

  @Test
  void aCommandMayTakeLongerThanAPoolWaitsForALogin() throws Exception {
    Path file = Files.writeString(folder.resolve("password"), PASSWORD);
    List<String> slow = List.of("sh", "-c", "sleep 1.2; cat \"$0\"", file.toString());
    DatabaseSettings settings =
        settings(Map.of("password-command", slow, "connection-timeout", "250ms"));
    int before = DriverManager.getLoginTimeout();
    try {
      // A pool sets this timeout for the whole process.
      DriverManager.setLoginTimeout(1);
      connect(DatabaseAddress.parse(settings));
    } finally {
      DriverManager.setLoginTimeout(before);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          echo hidden; echo hidden >&2; exit 3 | ended with status 3
          echo hidden; echo hidden | must be one line
          true | must be one line
          yes hidden | at most 64 KiB
          """)
  void aFailedCommandIsReportedWithoutItsOutput(String script, String error) throws Exception {
    DatabaseAddress address = address(Map.of("password-command", List.of("sh", "-c", script)));
    assertThatThrownBy(() -> connect(address))
        .hasMessageContaining(error)
        .hasMessageNotContaining("hidden")
        .hasNoCause();
  }

  @Test
  void aCommandThatHangsIsKilled() throws Exception {
    Path pid = folder.resolve("pid");
    List<String> command = List.of("sh", "-c", "echo $$ > \"$0\"; exec sleep 600", pid.toString());
    DatabaseAddress address =
        address(Map.of("password-command", command, "password-command-timeout", "1s"));
    assertThatThrownBy(() -> connect(address)).hasMessageContaining("not finish within 1000 ms");
    var process = ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()));
    if (process.isPresent()) {
      assertThat(process.get().onExit()).succeedsWithin(TestTime.scale(30), TimeUnit.SECONDS);
    }
  }

  @Test
  void aWholeCommandLineInOneItemIsExplained() throws Exception {
    DatabaseAddress address = address(Map.of("password-command", List.of("echo hidden")));
    assertThatThrownBy(() -> connect(address))
        .hasMessageContaining("no shell runs it")
        .hasMessageNotContaining("hidden");
  }

  @Test
  void aMissingFileAndASecondPasswordAreRefusedAtTheStart() {
    List<String> command = List.of("true");
    assertThat(
            List.<Map<String, Object>>of(
                Map.of("password-file", folder.resolve("missing").toString()),
                Map.of("password-command", command, "password-file", "file"),
                Map.of("password-command", command, "password", "other"),
                Map.of("password-command", command, "url", DATABASE.url() + "?password=other"),
                Map.of("password-command", command, "url", "postgresql://a:other@127.0.0.1/a"),
                Map.of("password-command", command, "url", "")))
        .allSatisfy(
            given ->
                assertThatThrownBy(() -> address(given))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageStartingWith("signalbox.database.password-"));
  }

  private static void connect(DatabaseAddress address) throws SQLException {
    try (Connection connection = new PrimaryConnections(address).open()) {
      assertThat(connection.getMetaData().getUserName()).isEqualTo("plugin");
    }
  }

  private static DatabaseAddress address(Map<String, Object> given)
      throws InvalidConfigurationException {
    return DatabaseAddress.parse(settings(given));
  }

  private static DatabaseSettings settings(Map<String, Object> given)
      throws InvalidConfigurationException {
    return BootSettings.from(
            ConfigFactory.parseMap(given)
                .withFallback(
                    ConfigFactory.parseMap(Map.of("url", DATABASE.url(), "user", "plugin")))
                .atPath("signalbox.database")
                .withFallback(ConfigFactory.defaultReference()))
        .database();
  }
}
