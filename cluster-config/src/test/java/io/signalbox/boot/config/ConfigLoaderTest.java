package io.signalbox.boot.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.GatewayNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigLoaderTest {
  @TempDir Path folder = Path.of("unset");

  @Test
  void theDefaultsApplyWithoutSettings() throws Exception {
    BootSettings settings = BootSettings.from(load(List.of(), Map.of()));
    assertThat(settings)
        .isEqualTo(
            new BootSettings(
                Path.of("data"),
                Optional.empty(),
                new DatabaseSettings(
                    "",
                    "",
                    "",
                    Optional.empty(),
                    "",
                    10,
                    5,
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(60)),
                ClusterSettings.alone("127.0.0.1", 0),
                new LogSettings("INFO", "text", 20L * 1024 * 1024, 5),
                new BootSettings.WarmUpSettings(false, Duration.ofSeconds(27)),
                Duration.ZERO,
                Duration.ofSeconds(150)));
  }

  @Test
  void aFileInTheWorkingDirectoryKeepsItsIncludes() throws Exception {
    Path included = Files.createTempFile(Path.of("target"), "included", ".conf");
    Path file = Files.createTempFile(Path.of(""), "main", ".conf");
    try {
      Files.writeString(included, "signalbox.log.files = 3");
      Files.writeString(file, "include \"" + included + "\"");
      assertThat(load(List.of("--config", file.toString()), Map.of()).getInt("signalbox.log.files"))
          .isEqualTo(3);
    } finally {
      Files.delete(file);
      Files.delete(included);
    }
  }

  @Test
  void everyKeyOfAFileIsRead() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("signalbox.conf"),
            """
            signalbox {
              data = "/srv/signalbox"
              admin-key = "sbk_0123456789abcdefghij"
              database { url = "postgresql://db/x", user = "u", password = "p", pool-size = 20
                         journal-connections = 7, connection-timeout = 2s, socket-timeout = 9s }
              cluster { host = "10.0.0.1", port = 25520, seeds = ["10.0.0.1:25520"] }
              log { level = "DEBUG", file-size = 1 MiB, files = 3 }
              warm-up { enabled = true, time-limit = 4s }
              shutdown-delay = 2s
              stop-timeout = 7s
            }
            """);
    Config config = load(List.of("--config", file.toString()), Map.of());
    assertThat(BootSettings.from(config))
        .isEqualTo(
            new BootSettings(
                Path.of("/srv/signalbox"),
                Optional.of("sbk_0123456789abcdefghij"),
                new DatabaseSettings(
                    "postgresql://db/x",
                    "u",
                    "p",
                    Optional.empty(),
                    "",
                    20,
                    7,
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(9)),
                ClusterSettings.seeded("10.0.0.1", 25_520, List.of("10.0.0.1:25520")),
                new LogSettings("DEBUG", "text", 1024L * 1024, 3),
                new BootSettings.WarmUpSettings(true, Duration.ofSeconds(4)),
                Duration.ofSeconds(2),
                Duration.ofSeconds(7)));
    assertThat(config.getString("pekko.remote.artery.canonical.hostname")).isEqualTo("10.0.0.1");
    assertThat(config.getString("pekko.remote.artery.bind.hostname")).isEqualTo("10.0.0.1");
  }

  @Test
  void unknownKeysFailTheStartEachByItsName() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("wrong.conf"), "signalbox { databse.url = x, log { levle = INFO } }");
    assertThatThrownBy(() -> load(List.of("--config", file.toString()), Map.of()))
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageContaining("signalbox.databse: unknown key")
        .hasMessageContaining("signalbox.log.levle: unknown key")
        .hasMessageContaining("wrong.conf: 1");
  }

  @Test
  void theCommandLineWinsOverTheEnvironmentAndTheEnvironmentOverTheFile() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("signalbox.conf"),
            "signalbox { data = file, stop-timeout = 1s, database.pool-size = 3 }");
    Config config =
        load(
            List.of("--config", file.toString(), "--data", "line"),
            Map.of("SIGNALBOX_DATA", "environment", "SIGNALBOX_DATABASE_POOL_SIZE", "4"));
    BootSettings settings = BootSettings.from(config);
    assertThat(settings.data()).isEqualTo(Path.of("line"));
    assertThat(settings.database().poolSize()).isEqualTo(4);
    assertThat(settings.stopTimeout()).isEqualTo(Duration.ofSeconds(1));
  }

  @Test
  void listsInTheEnvironmentHaveCommas() throws Exception {
    Config config =
        load(
            List.of(),
            Map.of(
                "SIGNALBOX_CLUSTER_SEEDS", "a:1, b:2",
                "SIGNALBOX_CLUSTER_PORT", "1",
                "SIGNALBOX_DB_URL", "postgresql://db/x"));
    assertThat(BootSettings.from(config).cluster().seeds()).containsExactly("a:1", "b:2");
    assertThat(BootSettings.from(config).database().url()).isEqualTo("postgresql://db/x");
  }

  @Test
  void eachOfSeveralLocalNodesTakesItsOwnPortsAndTheSameSeeds() throws Exception {
    Config config = load(List.of("--nodes", "3", "--node-index", "2", "--port", "9000"), Map.of());
    assertThat(config.getString("signalbox.runtime.call-log.spool-folder"))
        .endsWith("/spool/node-2");
    assertThat(config.getInt("signalbox.http.port")).isEqualTo(9001);
    assertThat(BootSettings.from(config).cluster())
        .isEqualTo(
            ClusterSettings.seeded(
                "127.0.0.1",
                19_001,
                List.of("127.0.0.1:19000", "127.0.0.1:19001", "127.0.0.1:19002")));
  }

  @Test
  void nodesThatFindEachOtherOverANetworkNeedASecret() throws Exception {
    Map<String, String> pod =
        Map.of(
            "SIGNALBOX_CLUSTER_HOST", "10.1.2.3",
            "SIGNALBOX_CLUSTER_PORT", "25520",
            "SIGNALBOX_CLUSTER_DISCOVERY_METHOD", "kubernetes");
    assertThatThrownBy(() -> BootSettings.from(load(List.of(), pod)))
        .hasMessageContaining("signalbox.cluster.discovery.secret: must be given");
    Map<String, String> whole = new HashMap<>(pod);
    whole.put("SIGNALBOX_CLUSTER_DISCOVERY_SECRET", "sixteen or more of them");
    assertThat(BootSettings.from(load(List.of(), whole)).cluster().hasContactPoint()).isTrue();
  }

  @Test
  void loadedSettingsTellWhetherOnlyTheSecretOpensThePort() throws Exception {
    try {
      var _ = ConfigLoader.LocalAddressResolver.find();
    } catch (InvalidConfigurationException _) {
      abort("This machine has no single address besides loopback.");
    }
    Map<String, String> variables = new HashMap<>();
    variables.put("SIGNALBOX_CLUSTER_DISCOVERY_SECRET", "sixteen or more of them");
    variables.put("SIGNALBOX_DATABASE_URL", "postgresql://me:pw@db.example/signalbox");
    assertThat(ConfigLoader.hasNetworkDefaults(load(List.of(), variables))).isTrue();

    variables.put("SIGNALBOX_CLUSTER_HOST", "auto");
    assertThat(ConfigLoader.hasNetworkDefaults(load(List.of(), variables))).isFalse();
  }

  @Test
  void onlyASecretWithARemoteDatabaseTakesANodeOffLoopback() {
    String secret = "cluster.discovery.secret = sixteen-or-more-of-them\n";
    String remote = "database.url = \"postgresql://me:pw@db.example/signalbox\"\n";
    Predicate<String> leavesLoopback =
        settings ->
            ConfigLoader.needsNetworkDefaults(
                ConfigFactory.parseString(settings)
                    .atPath("signalbox")
                    .withFallback(ConfigFactory.defaultReference()));
    assertThat(leavesLoopback)
        .accepts(secret + remote)
        .rejects(
            secret,
            remote,
            secret + remote.replace("db.example", "localhost"),
            secret + "database.url = \"jdbc:postgresql://127.0.0.1:5432/signalbox\"",
            secret + remote + "cluster.host = \"127.0.0.1\"",
            secret + remote + "cluster.seeds = [\"127.0.0.1:1\"]");
  }

  @Test
  void theSecretProtectsThePortUnlessPeersMayTalkWithoutTls() {
    Config node =
        ConfigFactory.parseString("host = node.example, discovery.secret = sixteen-or-more-of-them")
            .withFallback(ConfigFactory.defaultReference().getConfig("signalbox.cluster"));
    Predicate<String> derivesKey =
        it ->
            ClusterSettings.from(ConfigFactory.parseString(it).withFallback(node)).derivesTlsKey();
    assertThat(derivesKey)
        .accepts("", "port = 25520", "split-brain = lease-majority")
        .rejects(
            "seeds = [\"a:1\"]",
            "discovery.method = dns",
            "host = localhost",
            "discovery.secret = \"\"");
    assertThatThrownBy(() -> derivesKey.test("split-brain = keep-oldest"))
        .hasMessageContaining("signalbox.cluster.split-brain");
  }

  @Test
  void aFilesDataFolderIsNeverIgnoredSilently() throws Exception {
    Path file = Files.writeString(folder.resolve("data.conf"), "signalbox.data = /of/file");
    ServerArguments withFile = ServerArguments.parse(List.of("--config", file.toString()));
    Map<String, String> variables = Map.of("SIGNALBOX_DATA", "/of/variable");
    List<String> warnings = new ArrayList<>();
    assertThat(
            ConfigLoader.load(withFile, variables, _ -> {}, warnings::add)
                .getString("signalbox.data"))
        .isEqualTo("/of/variable");
    assertThat(warnings).singleElement().asString().contains("/of/file", "--data");
  }

  @Test
  void settingsOutOfBoundsAreNamed() {
    assertThatThrownBy(
            () -> BootSettings.from(load(List.of(), Map.of("SIGNALBOX_DATABASE_POOL_SIZE", "1"))))
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageContaining("signalbox.database.pool-size: must be at least 2");
    assertThatThrownBy(
            () -> BootSettings.from(load(List.of(), Map.of("SIGNALBOX_ADMIN_KEY", "short"))))
        .hasMessageContaining("signalbox.admin-key");
    assertThatThrownBy(
            () -> BootSettings.from(load(List.of(), Map.of("SIGNALBOX_CLUSTER_SEEDS", "nowhere"))))
        .hasMessageContaining("'nowhere' is not of the form HOST:PORT");
  }

  @Test
  void allErrorsAreReportedTogetherWithTheirLocations() throws Exception {
    Path key = Files.write(folder.resolve("content.key"), new byte[] {-1, 0});
    Path file =
        Files.writeString(
            folder.resolve("wrong.conf"),
            """
            signalbox {
              databse.url = x
              database.pool-size = 1
              http.port = many
              log.level = LOUD
              agents.sessions.retries = 99
              runtime.blobs.limit = 1 GiB
              agents.tools.slack.base-url = "http://127.0.0.1:1"
              agents.tools.slack.base-url = ${?SLACK_OF_NOBODY}
              database.url = "mysql://db/x"
              runtime.erasure.key-file = "%s"
              runtime.audit.key-file = /proc/audit.key
            }
            """
                .formatted(key));
    assertThatThrownBy(
            () ->
                ConfigLoader.load(
                    ServerArguments.parse(List.of("--config", file.toString())),
                    Map.of("SIGNALBOX_ADMIN_KEY", "short"),
                    GatewayNode::validateSettings))
        .isInstanceOf(InvalidConfigurationException.class)
        .satisfies(
            fault ->
                assertThat(String.valueOf(fault.getMessage()).lines())
                    .hasSize(10)
                    .anyMatch(it -> it.matches("signalbox.databse: unknown key .*: 2.*"))
                    .anyMatch(it -> it.matches("signalbox.database.pool-size: must .*: 3.*"))
                    .anyMatch(it -> it.matches("signalbox.http.port: .*: 4: port has type.*"))
                    .anyMatch(it -> it.matches("signalbox.log.level: must be one of .*: 5.*"))
                    .anyMatch(it -> it.matches("signalbox.agents.sessions.retries: .*: 6.*"))
                    .anyMatch(it -> it.matches("signalbox.runtime.blobs.limit.*: 7.*"))
                    .anyMatch(it -> it.matches("signalbox.database.url: must begin .*: 10.*"))
                    .anyMatch(it -> it.matches("signalbox.runtime.erasure.key-file: .*hex.*: 11.*"))
                    .anyMatch(
                        it -> it.matches("signalbox.runtime.audit.key-file: .*created.*: 12.*"))
                    .anyMatch(it -> it.matches("signalbox.admin-key: .*the environment.*")));
  }

  @Test
  void validSettingsAreNotReportedWithInvalidOnes() {
    Map<String, String> pod =
        Map.of(
            "SIGNALBOX_CLUSTER_HOST", "10.1.2.3",
            "SIGNALBOX_CLUSTER_PORT", "25520",
            "SIGNALBOX_CLUSTER_DISCOVERY_METHOD", "kubernetes",
            "SIGNALBOX_CLUSTER_DISCOVERY_SECRET", "short",
            "SIGNALBOX_LOG_LEVEL", "LOUD");
    assertThatThrownBy(
            () -> ConfigLoader.load(ServerArguments.parse(List.of()), pod, BootSettings::from))
        .satisfies(
            fault ->
                assertThat(String.valueOf(fault.getMessage()).lines())
                    .hasSize(2)
                    .anyMatch(it -> it.startsWith("signalbox.cluster.discovery.secret: must have"))
                    .anyMatch(it -> it.startsWith("signalbox.log.level: must be one of")));
  }

  @Test
  void allCommandLineErrorsAreReportedTogether() {
    assertThatThrownBy(
            () -> ServerArguments.parse(List.of("--prot", "--port", "70000", "--node-index", "2")))
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageContaining("--prot: unknown option")
        .hasMessageContaining("--port: 70000 is not a whole number from 0 to 65535")
        .hasMessageContaining("--node-index: must be at most --nodes (1)");
  }

  private static Config load(List<String> words, Map<String, String> environment)
      throws InvalidConfigurationException {
    return ConfigLoader.load(ServerArguments.parse(words), environment);
  }
}
