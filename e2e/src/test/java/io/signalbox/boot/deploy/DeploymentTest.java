package io.signalbox.boot.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import com.google.gson.JsonParser;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.kubernetes.client.openapi.models.V1Ingress;
import io.kubernetes.client.openapi.models.V1PodTemplateSpec;
import io.signalbox.boot.GatewayNode;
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
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the process reads the settings that the deployment files set, and checks the image's
 * build steps and the chart's optional values. It needs no container engine.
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
      assertThat(settings.cluster().seeds()).hasSize(3).contains(name + ":25520");
      assertThat(settings.database().url()).startsWith("jdbc:postgresql://postgres:5432/");
      assertThat(settings.adminKey()).isPresent();
      assertThat(HttpSettings.from(config).port()).isEqualTo(8080);
      assertThat(node.get("volumes")).extracting(JsonNode::asText).contains("keys:/keys:ro");
      assertThat(node.get("ports").get(0).asText()).endsWith(":8080");
    }
  }

  @Test
  void whatTheComposeFileMountsIsThere() throws Exception {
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
  void theImageRefusesADistributionWithoutTheConsole(@TempDir Path home) throws Exception {
    Path jar = Files.createDirectory(home.resolve("lib")).resolve("http-api-1.0.jar");
    for (String entry : List.of("io/signalbox/Api.class", "console/index.html")) {
      try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
        zip.putNextEntry(new ZipEntry(entry));
      }
      assertThat(imageStepSucceeds("console/index.html", home, "x86_64"))
          .as(entry)
          .isEqualTo(entry.startsWith("console/"));
    }
  }

  @Test
  void theImageRequiresAStartupCacheOnlyWhereTheDatabaseIsEmbedded(@TempDir Path home)
      throws Exception {
    // Like the launcher after a failed training, this program succeeds without writing a cache.
    Files.createSymbolicLink(home.resolve("signalbox"), Path.of("/bin/true"));
    assertThat(imageStepSucceeds("server.aot", home, "aarch64")).isTrue();
    assertThat(imageStepSucceeds("server.aot", home, "x86_64")).isFalse();
    Files.createFile(Files.createDirectory(home.resolve("cache")).resolve("server.aot"));
    assertThat(imageStepSucceeds("server.aot", home, "x86_64")).isTrue();
  }

  @Test
  void theImageOfAnArchiveIsBuiltWithoutSources(@TempDir Path root) throws Exception {
    Path file = Files.createDirectory(root.resolve("deploy")).resolve("Containerfile");
    String rewrite = onlyLine("distribution/assemble", "Containerfile");
    assertThat(succeeds("home=.. root='%s'; %s".formatted(root, rewrite))).isTrue();
    assertThat(Files.readAllLines(file))
        .containsSubsequence(
            "ARG SOURCE=archive", "FROM scratch AS archive", "FROM ${SOURCE} AS build")
        .doesNotContain("ARG SOURCE=checkout");
  }

  @Test
  @Tag("slow")
  void theChartRendersAnIngressAndPodOptions(@TempDir Path folder) throws Exception {
    String digest = "sha256:" + "0123456789abcdef".repeat(4);
    Path values =
        Files.writeString(
            folder.resolve("values.yaml"),
            """
            image: { tag: ignored, digest: "%s" }
            ingress:
              enabled: true
              className: nginx
              hosts: [gateway.example.com]
              tlsSecret: gateway-tls
              annotations: { nginx.org/proxy-read-timeout: 900s }
            defaults:
              podAnnotations: { example.com/team: platform }
              extraEnv: [{ name: AWS_REGION, value: eu-west-1 }]
              extraVolumes: [{ name: database-ca, configMap: { name: ca } }]
              extraVolumeMounts: [{ name: database-ca, mountPath: /etc/database-ca }]
              affinity: { podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } }
            nodes:
              api: { roles: [api] }
              worker: { roles: [runtime, agents], affinity: { podAntiAffinity: {} } }
            """
                .formatted(digest));
    List<JsonNode> objects = Manifests.read(HelmChart.render("--values", values.toString()));
    JsonNode ingress = Manifests.only(objects, "Ingress");
    V1Ingress.validateJsonElement(JsonParser.parseString(ingress.toString()));
    assertThat(ingress.at("/metadata/annotations").toString())
        .contains(
            "\"nginx.ingress.kubernetes.io/proxy-buffering\":\"off\"",
            "\"nginx.ingress.kubernetes.io/proxy-read-timeout\":\"600\"",
            "\"nginx.org/proxy-read-timeout\":\"900s\"");
    assertThat(ingress.at("/spec/tls/0/hosts/0").asText()).isEqualTo("gateway.example.com");
    assertThat(ingress.at("/spec/rules/0/http/paths/0/backend/service/name").asText())
        .isEqualTo("signalbox");
    List<JsonNode> pods =
        objects.stream()
            .filter(object -> object.path("kind").asText().equals("Deployment"))
            .map(object -> object.at("/spec/template"))
            .toList();
    assertThat(pods)
        .extracting(pod -> pod.at("/spec/affinity/podAntiAffinity").isEmpty())
        .containsExactly(false, true);
    for (JsonNode pod : pods) {
      V1PodTemplateSpec.validateJsonElement(JsonParser.parseString(pod.toString()));
      JsonNode container = pod.at("/spec/containers/0");
      assertThat(container.get("image").asText()).isEqualTo("signalbox@" + digest);
      assertThat(container.get("env").findValuesAsText("name")).contains("POD_IP", "AWS_REGION");
      assertThat(container.get("volumeMounts").findValuesAsText("mountPath"))
          .containsExactly("/data", "/tmp", "/etc/database-ca");
      assertThat(pod.at("/spec/volumes").findValuesAsText("name")).contains("tmp", "database-ca");
      assertThat(pod.at("/spec/affinity").has("podAffinity")).isTrue();
      assertThat(pod.at("/metadata/annotations").fieldNames())
          .toIterable()
          .containsExactly("checksum/config", "example.com/team");
    }
  }

  @Test
  @Tag("slow")
  void theChartRefusesIncompleteAndConflictingValues() {
    Map.of(
            "ingress.enabled=true", "ingress.hosts is empty",
            "image.digest=latest", "does not match",
            "defaults.extraEnv[0].name=SIGNALBOX_DB_URL", "SIGNALBOX_DB_URL, which is already set",
            "nodes.api.extraVolumes[0].name=tmp", "reserved or repeated",
            "defaults.extraVolumeMounts[0].name=ca,defaults.extraVolumeMounts[0].mountPath=/ca",
                "not in extraVolumes")
        .forEach(
            (value, error) ->
                assertThatThrownBy(() -> HelmChart.render("--set", value))
                    .hasMessageContaining(error));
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
    String selector = config.getString("signalbox.cluster.kubernetes.selector");
    for (String label : Splitter.on(',').split(selector)) {
      String[] pair = label.split("=", -1);
      assertThat(pods.at("/spec/template/metadata/labels").path(pair[0]).asText())
          .isEqualTo(pair[1]);
    }
    assertThat(settings.stopTimeout().toSeconds())
        .isLessThan(pods.at("/spec/template/spec/terminationGracePeriodSeconds").asLong() - 5);
    assertThat(container.get("ports"))
        .extracting(port -> port.path("containerPort").asInt())
        .contains(
            HttpSettings.from(config).port(),
            settings.cluster().port(),
            config.getInt("signalbox.cluster.discovery.port"));
    assertThat(container.at("/readinessProbe/httpGet/path").asText()).isEqualTo("/health/ready");
    assertThat(container.at("/startupProbe/httpGet/path").asText()).isEqualTo("/health/live");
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
    assumeThat(Path.of("/usr/bin/systemd-analyze")).exists();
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
            List.of("SIGNALBOX_DB_URL", "SIGNALBOX_DB_PASSWORD", "SIGNALBOX_JAVA_OPTS"));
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

  /** Executes the RUN instruction that contains the marker, on a distribution in {@code home}. */
  private static boolean imageStepSucceeds(String marker, Path home, String processor)
      throws Exception {
    String command =
        onlyLine("Containerfile", marker)
            .replaceFirst("^RUN ", "")
            .replace("/opt/signalbox", "'" + home + "'");
    return succeeds("uname() { echo %s; }; %s".formatted(processor, command));
  }

  private static String onlyLine(String file, String marker) throws IOException {
    List<String> lines =
        settings(file).replace("\\\n", " ").lines().filter(it -> it.contains(marker)).toList();
    assertThat(lines).hasSize(1);
    return lines.getFirst();
  }

  private static boolean succeeds(String script) throws Exception {
    Process shell =
        new ProcessBuilder("sh", "-c", script)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    assertThat(shell.waitFor(30, TimeUnit.SECONDS)).as(script).isTrue();
    return shell.exitValue() == 0;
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

  /** As {@code signalbox serve} reads it. */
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
