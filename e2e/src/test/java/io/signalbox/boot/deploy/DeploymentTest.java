package io.signalbox.boot.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.OptionalPrograms;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.DiscoverySettings;
import io.signalbox.boot.config.ServerArguments;
import io.signalbox.http.HttpSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that the process reads the settings that the deployment files set. It needs no container
 * engine.
 */
class DeploymentTest {
  private static final Path DEPLOY = Path.of("../deploy");
  private static final String MANIFESTS = "kubernetes/signalbox.yaml";
  private static final String SECRET = "kubernetes/secret.example.yaml";
  private static final String KEY = "sbk_0123456789abcdefghij";

  @Test
  void everyNodeOfTheComposeFileIsConfigured() throws Exception {
    JsonNode compose = compose();
    for (String name : List.of("node1", "node2", "node3")) {
      JsonNode node = compose.at("/services/" + name);
      Map<String, String> environment = new LinkedHashMap<>(image());
      node.get("environment").properties().stream()
          .filter(entry -> !entry.getValue().isNull())
          .forEach(
              entry -> environment.put(entry.getKey(), substituted(entry.getValue().asText())));
      // the key that it mounts is not here
      assertThat(environment.put("SIGNALBOX_RUNTIME_ERASURE_KEY_FILE", "none"))
          .isEqualTo("/keys/content.key");
      assertThat(node.get("command"))
          .extracting(JsonNode::asText)
          .containsExactly("--config", "/etc/signalbox/signalbox.conf");
      assertThat(node.get("volumes"))
          .extracting(JsonNode::asText)
          .contains("${GATEWAY_CONFIG_DIR:-./config}:/etc/signalbox:ro");
      assertThat(node.get("tmpfs")).extracting(JsonNode::asText).containsExactly("/tmp:exec");
      Config config =
          configured(environment, "--config", DEPLOY.resolve("config/signalbox.conf").toString());
      BootSettings settings = BootSettings.from(config);
      assertThat(settings.cluster().host()).isEqualTo(name);
      assertThat(settings.cluster().port()).isEqualTo(25_520);
      assertThat(settings.database().url()).startsWith("jdbc:postgresql://postgres:5432/");
      assertThat(settings.adminKey()).isPresent();
      assertThat(HttpSettings.from(config).port()).isEqualTo(8080);
      assertThat(node.get("volumes")).extracting(JsonNode::asText).contains("keys:/keys:ro");
      assertThat(node.get("ports").get(0).asText()).endsWith(":8080");
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 0, true", "false, 12, false", "true, 0, false"})
  void composeGeneratesMissingSecretsAndChangesOnlyTheDefaultsOfANewInstallation(
      boolean hasKey, int tables, boolean isNew, @TempDir Path keys) throws Exception {
    if (hasKey) {
      Files.writeString(keys.resolve("content.key"), "earlier");
    }
    String database = "pg_isready() { :; }; psql() { echo %d; };".formatted(tables);
    runEntryPoint("keys", keys, database);
    String secret = Files.readString(keys.resolve("cluster.secret"));
    runEntryPoint("keys", keys, database);

    assertThat(secret).matches("[0-9a-f]{64}");
    assertThat(keys.resolve("content.key"))
        .content()
        .matches(hasKey ? "earlier" : "[0-9a-f]{64}")
        .isNotEqualTo(secret);
    Path launcher = keys.resolve("signalbox");
    Files.writeString(launcher, "#!/bin/sh\necho \"$* $SIGNALBOX_CLUSTER_DISCOVERY_SECRET\"");
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    assertThat(runEntryPoint("defaults", keys, "").contains("server defaults 0.7 --yes"))
        .isEqualTo(isNew);
    assertThat(runEntryPoint("defaults", keys, "")).isEmpty();
    for (String node : List.of("node1", "node2", "node3")) {
      assertThat(runEntryPoint(node, keys, ""))
          .isEqualTo("server run --config /etc/signalbox/signalbox.conf " + secret + "\n");
      assertThat(compose().at("/services/" + node + "/depends_on/defaults/condition").asText())
          .isEqualTo("service_completed_successfully");
    }
  }

  /** Runs a service's shell script, with one folder in place of the keys and the installation. */
  private static String runEntryPoint(String name, Path folder, String functions) throws Exception {
    JsonNode service = compose().at("/services/" + name);
    List<String> command = new ArrayList<>();
    service.get("entrypoint").forEach(it -> command.add(it.asText()));
    service.path("command").forEach(it -> command.add(it.asText()));
    String script = command.get(2).replace("$$", "$");
    command.set(2, functions + script.replaceAll("/keys|/opt/signalbox", folder.toString()));
    Process shell = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
    assertThat(shell.waitFor()).as(output).isZero();
    return output;
  }

  @Test
  void everyMountOfTheComposeFileExists() throws Exception {
    List<Path> mounted = new ArrayList<>();
    for (JsonNode service : compose().get("services")) {
      for (JsonNode volume : service.path("volumes")) {
        if (volume.asText().startsWith("./")) {
          mounted.add(DEPLOY.resolve(volume.asText().split(":", -1)[0]));
        }
      }
    }
    assertThat(mounted).hasSizeGreaterThan(4).allMatch(Files::isRegularFile);
  }

  @Test
  void composePassesOnTheVariablesOfEveryProvider() throws Exception {
    String guide = Files.readString(DEPLOY.resolve("../docs/guides/models.md"));
    List<String> variables =
        Pattern.compile("`([A-Z_]+_(?:API_KEY|BASE_URL|ENDPOINT|BEDROCK))`")
            .matcher(guide)
            .results()
            .map(found -> found.group(1))
            .toList();
    JsonNode environment = compose().at("/services/node1/environment");
    assertThat(variables)
        .contains("OPENAI_API_KEY", "AWS_BEARER_TOKEN_BEDROCK")
        .allMatch(name -> environment.path(name).isNull());
  }

  @Test
  void thePodsAreConfigured() throws Exception {
    JsonNode pods = Manifests.only(Manifests.read(settings(MANIFESTS)), "Deployment");
    JsonNode container = pods.at("/spec/template/spec/containers/0");
    JsonNode secret = Manifests.read(settings(SECRET)).getFirst().get("stringData");
    Map<String, String> environment = new LinkedHashMap<>(image());
    for (JsonNode entry : container.get("env")) {
      JsonNode fromSecret = entry.at("/valueFrom/secretKeyRef/key");
      if (!fromSecret.isMissingNode()) {
        assertThat(secret.has(fromSecret.asText())).isTrue();
      }
      String value = entry.path("value").asText().replace("$(POD_IP)", "10.1.2.3");
      environment.put(entry.get("name").asText(), value);
    }
    environment.put("SIGNALBOX_ADMIN_KEY", KEY);
    environment.put("SIGNALBOX_CLUSTER_DISCOVERY_SECRET", KEY);
    environment.put("SIGNALBOX_DB_URL", secret.get("database-url").asText());
    Config config = configured(environment);
    BootSettings settings = BootSettings.from(config);
    assertThat(settings.cluster().host()).isEqualTo("10.1.2.3");
    assertThat(settings.cluster().discovery().method())
        .isEqualTo(DiscoverySettings.Method.KUBERNETES);
    assertThat(settings.stopTimeout().toSeconds())
        .isLessThan(pods.at("/spec/template/spec/terminationGracePeriodSeconds").asLong() - 5);
    assertThat(container.get("ports"))
        .extracting(port -> port.path("containerPort").asInt())
        .contains(
            HttpSettings.from(config).port(),
            settings.cluster().port(),
            config.getInt("signalbox.cluster.discovery.port"));
    assertThat(container.at("/readinessProbe/httpGet/path").asText()).isEqualTo("/health/ready");
    assertThat(container.at("/startupProbe/tcpSocket/port").asText())
        .isEqualTo(container.at("/livenessProbe/tcpSocket/port").asText())
        .isEqualTo("discovery");
  }

  @Test
  void connectorsAreConfigured() throws Exception {
    String manifest = Files.readString(DEPLOY.resolve("kubernetes/connector.example.yaml"));
    JsonNode map = Manifests.only(Manifests.read(manifest), "ConfigMap");
    Path file = Files.createTempFile("connector", ".conf");
    Files.writeString(file, map.at("/data/connector.conf").asText());
    for (Path settings : List.of(file, DEPLOY.resolve("systemd/connector.conf"))) {
      Config config =
          ConfigLoader.load(
              Optional.of(settings),
              it -> it,
              ConfigFactory.parseResources("connector.conf"),
              image(),
              _ -> {},
              warning -> fail(warning));
      assertThat(config.getStringList("signalbox.connector.gateways")).hasSize(1);
    }
  }

  @Test
  void systemdUnderstandsTheServices() throws Exception {
    OptionalPrograms.require("systemd-analyze");
    Path folder = Files.createTempDirectory("units");
    List<String> line = new ArrayList<>(List.of("systemd-analyze", "verify"));
    for (String name : List.of("signalbox.service", "signalbox-connector.service")) {
      // what it starts is not installed here
      String text =
          Files.readString(DEPLOY.resolve("systemd").resolve(name))
              .replace("/opt/signalbox/signalbox", "/bin/true");
      line.add(Files.writeString(folder.resolve(name), text).toString());
    }
    Process verify = new ProcessBuilder(line).redirectErrorStream(true).start();
    String complaints = new String(verify.getInputStream().readAllBytes(), UTF_8);
    assertThat(verify.waitFor()).as(complaints).isZero();
    assertThat(complaints).isEmpty();
  }

  @Test
  void everySettingOfTheEnvironmentIsKnown() throws Exception {
    Pattern name = Pattern.compile("\\bSIGNALBOX_[A-Z_]+\\b");
    Config reference = ConfigFactory.defaultReference();
    List<String> known =
        new ArrayList<>(
            List.of(
                "SIGNALBOX_DB_URL",
                "SIGNALBOX_DB_PASSWORD",
                "SIGNALBOX_JAVA_OPTS",
                "SIGNALBOX_KEY"));
    reference
        .getConfig("signalbox")
        .entrySet()
        .forEach(
            entry ->
                known.add(
                    ("SIGNALBOX_" + entry.getKey())
                        .replaceAll("[.-]", "_")
                        .toUpperCase(java.util.Locale.ROOT)));
    for (String file :
        List.of(
            "Containerfile",
            "compose.yaml",
            "compose.connectors.yaml",
            MANIFESTS,
            "systemd/signalbox.service")) {
      Matcher found = name.matcher(settings(file));
      while (found.find()) {
        assertThat(known).as(file).contains(found.group());
      }
    }
  }

  private static String settings(String file) throws IOException {
    return Files.readString(DEPLOY.resolve(file)).replaceAll("(?m)^\\s*#.*$", "");
  }

  private static Map<String, String> image() throws IOException {
    Map<String, String> found = new LinkedHashMap<>();
    Matcher setting =
        Pattern.compile("(SIGNALBOX_[A-Z_]+)=(\\S+)")
            .matcher(Files.readString(DEPLOY.resolve("Containerfile")));
    while (setting.find()) {
      found.put(setting.group(1), setting.group(2));
    }
    assertThat(found).containsKey("SIGNALBOX_HTTP_HOST");
    return found;
  }

  private static String substituted(String text) {
    return text.replaceAll("\\$\\{SIGNALBOX_ADMIN_KEY[^}]*}", KEY)
        .replaceAll("\\$\\{[A-Z_]+[^}]*}", "x");
  }

  /** As {@code signalbox server run} reads it. */
  private static Config configured(Map<String, String> environment, String... options)
      throws Exception {
    List<String> arguments = new ArrayList<>(List.of("--foreground"));
    arguments.addAll(List.of(options));
    return ConfigLoader.load(
        ServerArguments.parse(arguments), environment, GatewayNode::validateSettings);
  }

  private static JsonNode compose() throws IOException {
    return Manifests.read(Files.readString(DEPLOY.resolve("compose.yaml"))).getFirst();
  }
}
