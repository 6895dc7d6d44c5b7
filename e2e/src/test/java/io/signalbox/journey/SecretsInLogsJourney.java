package io.signalbox.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.config.SettingsMasker;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Starts the programs with a marked value in every secret setting, has them use these against
 * services that refuse and echo them, and searches all output. The programs also get the most
 * verbose configuration of Logback, of the JDK's logging and of Pekko, which they must overrule.
 */
@Tag("slow")
class SecretsInLogsJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  /** The last names of the empty settings that hold no secret and name no file with one. */
  private static final Set<String> PUBLIC =
      Set.of(
          """
          access-key-id authentication authorities authority base-url bind-host ca-file certificate
          claim client
          client-id container default email endpoint folder folders hub-model id identity keys label
          local map min-rate model model-queue-timeout models namespace namespaces no-proxy prices
          project region resource
          revoked schema site-url tenant tls user\
          """
              .split("\\s"));

  /** These name a file whose secret is marked here, or in the setting that the file replaces. */
  private static final Set<String> KEY_FILES =
      Set.of("key", "key-file", "password-file", "private-key-file");

  /** No HTTP request shows these, because they sign, open a connection or give way to another. */
  private static final String NOT_SENT =
      "admin-key|connector\\..*|container.environment|database\\..*|.*discovery.*|hook.secret"
          + "|.*(hub|github)\\.token|.*link-key|.*secret-access-key|.* key|proxy|secrets.values"
          + "|tools.datasources|.*sign-in.secret";

  private final MarkedSecrets secrets = new MarkedSecrets();
  private final Path folder = TestDataFolders.make("secrets");
  private final Path output = Files.createDirectory(folder.resolve("output"));
  private final RecordingService outside = RecordingService.open();
  private final LocalIssuer issuer = LocalIssuer.open();
  private final StubForwardProxy proxy =
      new StubForwardProxy("ada:" + secrets.text("proxy").replace('/', '_'), Map.of());
  private final GreenMail mail =
      new GreenMail(new ServerSetup(0, "127.0.0.1", ServerSetup.PROTOCOL_SMTP));
  private final List<Process> processes = new ArrayList<>();

  SecretsInLogsJourney() throws IOException {}

  @AfterEach
  void stop() throws Exception {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    mail.stop();
    proxy.close();
    issuer.close();
    outside.close();
    TestDataFolders.delete(folder);
  }

  @Test
  void theGatewayPrintsNoSecretAtTheMostVerboseLevel() throws Exception {
    useEverySecret(startGateway("DEBUG", "text"));
    assertThat(stopAndReadOutput())
        .as("A line about a call names its node, run and trace.")
        .containsPattern(
            "judge failed in run default\\|(\\S+)\\. .* node=127.0.0.1:\\d+ tenant=default run_id=\\1 trace_id=\\w{32} ");
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"DEBUG, json", "INFO, text", "WARNING, json", "ERROR, text"})
  void noProgramPrintsASecretAtAnyLevel(String level, String format) throws Exception {
    Client admin = startGateway(level, format);
    useEverySecret(admin);

    String config = folder.resolve("marked.conf").toString();
    var _ = start("connector.ConnectorMain", "--config", config, "--proxy=");
    var _ = awaitLine("connector.ConnectorMain", "connected ");
    admin.put("/v1/tools/remote", httpTool("connector: branch,")).expect(201);
    admin.post("/v1/tools/remote/call", "{arguments: {}}");
    assertThat(outside.received("/ledger")).hasSizeGreaterThan(1);

    Path checkpoint = Files.writeString(folder.resolve("checkpoint.json"), "{}");
    String password = encode(secrets.text("database.password"));
    for (String url :
        List.of(
            DATABASE.url() + "?user=marked&password=" + password,
            DATABASE.url() + "/more?user=marked&password=" + password,
            "jdbc:postgresql://marked:" + password + "@127.0.0.1/none")) {
      assertThat(start("VerifyAudit", checkpoint.toString(), "--db-url", url).waitFor()).isOne();
    }
    assertThat(
            start(
                    "Main",
                    "--config",
                    config,
                    "--db-url=" + DATABASE.url() + "?password=" + password)
                .waitFor())
        .isEqualTo(2);
    assertThat(stopAndReadOutput()).contains("must have the form jdbc:", "unknown option");
  }

  @Test
  void theSearchFindsEveryEncoding() {
    String text = secrets.text("sample");
    byte[] bytes = text.getBytes(UTF_8);
    assertThat(
            List.of(
                text,
                encode(text),
                Base64.getMimeEncoder(8, new byte[] {'\n'})
                    .encodeToString(("a" + text).getBytes(UTF_8)),
                Base64.getUrlEncoder().encodeToString(("ab" + text).getBytes(UTF_8)),
                HexFormat.of().formatHex(bytes),
                HexFormat.ofDelimiter(":").withUpperCase().formatHex(bytes),
                HexFormat.ofDelimiter(", ").withPrefix("0x").formatHex(bytes),
                new BigInteger(bytes).toString(),
                Arrays.toString(bytes)))
        .allSatisfy(it -> assertThat(secrets.findIn("<" + it + ">")).containsExactly("sample"));
  }

  private Client startGateway(String level, String format) throws Exception {
    outside.on("/", request -> Said.json(401, refusal(request)));
    mail.setUser("gate@example.com", "gate", secrets.text("secrets.values"));
    mail.start();
    try (Connection connection =
            DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password());
        Statement statement = connection.createStatement()) {
      // Each start needs an empty database, because it has its own master key.
      statement.execute("drop schema if exists marked cascade; drop role if exists marked");
      statement.execute(
          "set scram_iterations = 1; create role marked superuser login password '%s'"
              .formatted(secrets.text("database.password")));
    }
    Config config =
        ConfigFactory.parseString(
                "signalbox { database.schema = marked, log { level = %s, format = %s } }"
                    .formatted(level, format))
            .withFallback(markedSettings());
    Path file =
        Files.writeString(
            folder.resolve("marked.conf"), config.root().render(ConfigRenderOptions.concise()));
    String data = folder.resolve("data").toString();
    var _ =
        start("Main", "--config", file.toString(), "--data", data, "--port", "0", "--foreground");
    return new Client(URI.create(awaitLine("Main", "ready ")), secrets.text("admin-key"));
  }

  private static String refusal(RecordingService.Received request) {
    String echo = request.query() + " " + request.headers();
    var body = Json.object().put("message", echo);
    body.putObject("error").put("message", echo);
    return body.toString();
  }

  /** Fails for an empty setting that gets no marked secret and is not known to be public. */
  private Config markedSettings() throws Exception {
    Map<String, ConfigValue> empty = new HashMap<>();
    collectEmpty(
        "signalbox",
        ConfigFactory.defaultReferenceUnresolved()
            .withOnlyPath("signalbox")
            .resolve(ConfigResolveOptions.noSystem())
            .getValue("signalbox"),
        empty);
    Config config = ConfigFactory.parseString(filledTemplate());
    for (var setting : empty.entrySet()) {
      String path = setting.getKey();
      String last = path.substring(path.lastIndexOf('.') + 1);
      if (SettingsMasker.isSecret(path) && !config.hasPath(path)) {
        String value = secrets.text(path.substring("signalbox.".length()));
        config = config.withFallback(ConfigFactory.parseMap(Map.of(path, value)));
      }
      if (!PUBLIC.contains(last) && !KEY_FILES.contains(last)) {
        assertThat(config.hasPath(path) ? secrets.findIn(config.getValue(path).render()) : Set.of())
            .as("Give %s a secret in marked-secrets.conf, or add its name to PUBLIC.", path)
            .isNotEmpty();
      }
    }
    String contactPoint = "signalbox contact point " + secrets.text("cluster.discovery.secret");
    secrets.add(
        "discovery path",
        MessageDigest.getInstance("SHA-256").digest(contactPoint.getBytes(UTF_8)));
    return config;
  }

  private static void collectEmpty(String path, ConfigValue value, Map<String, ConfigValue> found) {
    if (value instanceof ConfigObject group && !group.isEmpty()) {
      group.forEach((key, inner) -> collectEmpty(path + "." + key, inner, found));
    } else if (value instanceof ConfigObject || "".equals(value.unwrapped())) {
      found.put(path, value);
    }
  }

  private String filledTemplate() throws Exception {
    Path keys = folder.resolve("keys");
    var authority = RevokingCertificateAuthority.in(keys);
    Map<String, String> names =
        Map.of(
            "node", "dns:signalbox",
            "gateway", "ip:127.0.0.1",
            "branch", "uri:spiffe://bank.example/tenant/default/connector/branch");
    for (var name : names.entrySet()) {
      Path key = authority.issueWithRsaKey(name.getKey(), name.getValue()).key();
      if (name.getKey().equals("node")) {
        Files.copy(key, keys.resolve("vertex.key"));
      }
      var _ = secrets.rsaKey(name.getKey() + " key", key);
    }
    String masterKey = secrets.hex(32);
    secrets.add("master key", HexFormat.of().parseHex(masterKey));
    Files.setPosixFilePermissions(
        Files.writeString(keys.resolve("content.key"), masterKey),
        PosixFilePermissions.fromString("rw-------"));
    String login = secrets.text("proxy").replace('/', '_');
    secrets.add("proxy", login.getBytes(UTF_8));
    Map<String, String> values =
        new HashMap<>(
            Map.of(
                "OUTSIDE", outside.url(),
                "ISSUER", issuer.name(),
                "PROXY", proxy.url(),
                "DATABASE", DATABASE.url(),
                "DISCOVERY", "" + Ports.free(),
                "CONNECTORS", "" + Ports.free(),
                "CA", keys.toString(),
                "AUTHORITY", authority.certificate().toString(),
                "VERTEX_KEY", Files.readString(keys.resolve("vertex.key")),
                "GITHUB_KEY", Files.readString(keys.resolve("gateway.key"))));
    values.put("CLUSTER", "" + Ports.free());
    String template = Files.readString(Path.of("src/test/resources/marked-secrets.conf"));
    return Pattern.compile("@([A-Z_]+)@|<(%?)([a-z.-]+)>")
        .matcher(template.replaceAll("(?m)^ *#.*", ""))
        .replaceAll(
            found -> {
              String value =
                  found.group(1) == null
                      ? secrets.text(found.group(3))
                      : values.getOrDefault(found.group(1), "");
              return Matcher.quoteReplacement("%".equals(found.group(2)) ? encode(value) : value);
            });
  }

  private void useEverySecret(Client admin) throws Exception {
    for (String provider :
        "openai anthropic azure gemini mistral ollama bedrock keyed entra signed account proxied"
            .split(" ", -1)) {
      admin.post(
          "/v1/chat/completions",
          "{model: %s/gemini-m, max_tokens: 9, messages: [{role: user, content: hi}]}"
              .formatted(provider));
    }
    admin.put("/v1/tools/ledger", httpTool("")).expect(201);
    String sql =
        "{kind: sql, description: d, risk: read, config: {datasource: shop, query: select 1}}";
    admin.put("/v1/tools/shop", sql).expect(201);
    Map<String, String> calls =
        Map.of(
            "ledger", "",
            "shop", "",
            "github.check-access", "owner: o, repo: r",
            "jira.check-access", "project: PR, type: Task",
            "slack.check-access", "channel: C12345678");
    for (var call : calls.entrySet()) {
      admin.post("/v1/tools/" + call.getKey() + "/call", "{arguments: {" + call.getValue() + "}}");
    }
    admin.put("/v1/knowledge/site", "{}").expect(200);
    admin.send("PUT", "/v1/knowledge/site/documents/a.txt", "Doors close at six.");
    admin
        .put(
            "/v1/channels/mail",
            """
            kind: email
            people: [{address: olga@example.com, principal: 'user:olga', roles: [officer]}]
            config: {host: 127.0.0.1, port: %d, security: none, from: gate@example.com, username: gate, password: mail}
            """
                .formatted(mail.getSmtp().getPort()))
        .expect(201);
    admin.deploy(
        "sign",
        "do: [{a: {call: approval, with: {title: Sign, approvers: ['role:officer'], notify: [mail]}}}]");
    var _ = admin.start("sign", "");
    admin
        .put(
            "/v1/guardrails/judged",
            "{tools: [echo], checks: [{detector: judge, url: '%s/judge', credential: judge, 'on': [arguments], action: block}]}"
                .formatted(outside.url()))
        .expect(201);
    admin.post("/v1/tools/echo/call", "{arguments: {text: hi}}");
    useInboundSecrets(admin.as(""));

    assertThat(mail.waitForIncomingEmail(60_000, 1)).isTrue();
    assertThat(proxy.tunnels()).contains("unknown.test:443");
    assertThat(List.of("/github", "/google/token", "/signed"))
        .allSatisfy(it -> assertThat(outside.received(it)).as("signed for " + it).isNotEmpty());
    Eventually.get(
        "every secret to be sent",
        () -> {
          Set<String> unused = secrets.names();
          unused.removeIf(name -> name.matches(NOT_SENT));
          unused.removeAll(secrets.findIn(outside.received("/").toString()));
          return unused;
        },
        Set::isEmpty);
  }

  private void useInboundSecrets(Client anybody) throws Exception {
    anybody.post("/v1/hooks/github", "{}", "X-Hub-Signature-256", "sha256=00").expect(401);
    String key = secrets.text("admin-key");
    anybody.get("/v1/runs", "Authorization", "Bearer " + key + " \"").expect(401);
    anybody.get("/v1/runs", "Cookie", "\"" + key, "Referer", "[" + key).expect(401);
    List<String> exchanges = new CopyOnWriteArrayList<>();
    issuer.exchange(
        form -> {
          exchanges.add(form.toString());
          return Optional.empty();
        });
    Client.Reply sent =
        anybody.get(anybody.get("/v1/session/ways").json().at("/oidc/0/start").asText());
    String state = LocalIssuer.form(URI.create(sent.header("Location")).getRawQuery()).get("state");
    String cookie = sent.header("Set-Cookie").split(";", 2)[0];
    anybody.get("/v1/session/return?code=c&state=" + state, "Cookie", cookie).expect(401);
    assertThat(exchanges).hasSize(1);
  }

  private String httpTool(String more) {
    return "{kind: http, description: d, risk: read, %s config: {url: '%s/ledger', credential: ledger}}"
        .formatted(more, outside.url());
  }

  private Process start(String program, String... arguments) throws IOException {
    Path logback =
        Files.writeString(
            folder.resolve("logback.xml"),
            """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%logger %msg%n</pattern></encoder>
              </appender>
              <root level="TRACE"><appender-ref ref="out"/></root>
            </configuration>
            """);
    Path logging =
        Files.writeString(
            folder.resolve("logging.properties"),
            "handlers=java.util.logging.ConsoleHandler\n.level=ALL\njava.util.logging.ConsoleHandler.level=ALL");
    List<String> command = new ArrayList<>(ChildJvm.command("io.signalbox.boot." + program, 384));
    command.addAll(
        1,
        List.of(
            "-Dlogback.configurationFile=" + logback,
            "-Djava.util.logging.config.file=" + logging,
            "-Djdk.httpclient.HttpClient.log=all"));
    command.addAll(List.of(arguments));
    var file = ProcessBuilder.Redirect.appendTo(output.resolve(program).toFile());
    processes.add(new ProcessBuilder(command).redirectOutput(file).redirectError(file).start());
    return processes.getLast();
  }

  /** Returns the rest of the first line of a program's output that begins with the prefix. */
  private String awaitLine(String program, String prefix) throws Exception {
    String text =
        Eventually.get(
            "the line " + prefix,
            Duration.ofMinutes(3),
            () -> "\n" + new String(Files.readAllBytes(output.resolve(program)), UTF_8),
            it -> it.contains("\n" + prefix) || !processes.getLast().isAlive());
    assertThat(text).contains("\n" + prefix);
    return text.split("\n" + prefix, 2)[1].split("\n", 2)[0];
  }

  /** Stops the programs, asserts that their output and logs hold no secret, and returns them. */
  private String stopAndReadOutput() throws Exception {
    for (Process process : processes.reversed()) {
      process.destroy();
      assertThat(process.waitFor(TestTime.scale(3), TimeUnit.MINUTES)).isTrue();
    }
    String auditKey = Files.readString(folder.resolve("data/audit.key"));
    byte[] encoded =
        Base64.getMimeDecoder()
            .decode(
                auditKey.lines().filter(it -> !it.startsWith("-----")).findFirst().orElseThrow());
    secrets.add("audit key", Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length));
    StringBuilder all = new StringBuilder();
    for (Path logs : List.of(output, folder.resolve("data/logs"))) {
      try (Stream<Path> files = Files.list(logs)) {
        for (Path file : files.toList()) {
          all.append(new String(Files.readAllBytes(file), UTF_8));
        }
      }
    }
    Files.writeString(Path.of("target/secrets-in-logs.txt"), all);
    assertThat(secrets.findIn(all.toString())).as("in target/secrets-in-logs.txt").isEmpty();
    return all.toString();
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, UTF_8);
  }
}
