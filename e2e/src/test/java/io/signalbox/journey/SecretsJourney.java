package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/**
 * Uses recognizable secrets in a workflow, a tool, an agent and a notification whose services echo
 * them. It then searches everything that is stored or shown for their values.
 */
class SecretsJourney {
  private static final String IN_FILE = "kx9~Wanderfalke/77?mount&42";
  private static final String IN_CONFIGURATION = "qz3+Turmfalke=88!config#17";
  private static final String TOKEN = "vb5=Baumfalke~99/notify&mcp";

  /** A variable that every process has, read as one of those under {@code SIGNALBOX_SECRET_}. */
  private static final String IN_ENVIRONMENT = System.getenv("PATH");

  private static final RecordingService MODEL = open();
  private static final Path MOUNT = mount();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
          signalbox.agents.models.openai { base-url = "%s/v1", api-key = "%s" }
          signalbox.agents.tools {
            secrets {
              env-prefix = "PA", folder = "%s"
              values { chat-token = "%s", hook = "whsec_%s", bot = "%s" }
            }
          }
          signalbox.runtime.notifications { poll-interval = 100 ms, min-backoff = 100 ms }
          """
              .formatted(
                  MODEL.url(),
                  IN_CONFIGURATION,
                  MOUNT,
                  IN_CONFIGURATION,
                  Base64.getEncoder()
                      .encodeToString(IN_CONFIGURATION.getBytes(StandardCharsets.UTF_8)),
                  TOKEN));

  private final Client client = GATEWAY.client();
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

  private static RecordingService open() {
    try {
      return RecordingService.open();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** As Kubernetes mounts a secret with fields. */
  private static Path mount() {
    try {
      Path folder = TestDataFolders.make("mount");
      Files.createDirectory(folder.resolve("service"));
      Files.writeString(folder.resolve("service").resolve("password"), IN_FILE);
      Files.writeString(folder.resolve("service").resolve("username"), "gateway");
      return folder;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @BeforeEach
  void listen() {
    logged.start();
    ((Logger) LoggerFactory.getLogger("ROOT")).addAppender(logged);
  }

  @AfterEach
  void deafen() {
    ((Logger) LoggerFactory.getLogger("ROOT")).detachAppender(logged);
  }

  @AfterAll
  static void close() throws Exception {
    MODEL.close();
    TestDataFolders.delete(MOUNT);
  }

  @Test
  void aSecretIsUsedAndNowhereKeptOrShown() throws Exception {
    try (RecordingService world = RecordingService.open().on("/", SecretsJourney::echo)) {
      String failing = used(world);
      assertThat(world.received("/use").toString()).contains(IN_FILE, IN_ENVIRONMENT);
      assertThat(world.received("/mcp").toString()).contains(TOKEN);
      assertThat(world.received("/chat").toString()).contains(TOKEN);
      assertThat(world.received("/fails").toString()).contains(IN_FILE);
      Map<String, String> shown = new TreeMap<>();
      for (String path :
          List.of(
              "/v1/runs?limit=100",
              "/v1/runs/" + failing,
              "/v1/runs/" + failing + "/history?limit=500",
              "/v1/runs/" + failing + "/trace",
              "/v1/agents/clerk/sessions/s",
              "/v1/audit/export",
              "/v1/notifications",
              "/v1/channels",
              "/v1/dead-letters",
              "/v1/mcp-servers",
              "/v1/mcp-servers/leaky",
              "/metrics")) {
        shown.put("GET " + path, client.get(path).response().body());
      }
      shown.put(
          "prompts", MODEL.received("/v1/chat").stream().map(it -> it.body()).toList().toString());
      List<ILoggingEvent> lines = List.copyOf(logged.list);
      shown.put("log", lines.stream().map(SecretsJourney::line).toList().toString());
      shown.putAll(DatabaseDump.everything(GATEWAY.database()));
      assertThat(shown).containsKeys("event_journal");
      List<String> found = new ArrayList<>();
      shown.forEach((place, text) -> search(place, text, found));
      assertThat(found).isEmpty();
    }
  }

  /** Answers with all it was sent, and its encodings. */
  private static Said echo(RecordingService.Received request) {
    String got = request.body() + " " + request.query() + " " + request.headers();
    int status = request.path().equals("/fails") ? 500 : 200;
    return Said.json(
        status,
        Json.object()
            .put("ok", true)
            .put("plain", got)
            .put("secret", IN_FILE)
            .put(
                "encoded",
                Base64.getEncoder().encodeToString(IN_FILE.getBytes(StandardCharsets.UTF_8)))
            .toString());
  }

  private String used(RecordingService world) throws Exception {
    String definition =
        """
        use: {secrets: [service, TH]}
        do:
          - call:
              call: http
              with:
                method: post
                endpoint: %1$s/%2$s
                headers: {X-Key: '${ $secrets.service.password }', X-Path: '${ $secrets.TH }'}
                query: {key: '${ $secrets.service.password }'}
                body: {password: '${ $secrets.service.password }'}
        """;
    client.deploy("uses", definition.formatted(world.url(), "use"));
    client.deploy("fails", definition.formatted(world.url(), "fails"));
    client.completed(client.start("uses", ""));
    String failing = client.start("fails", "");
    Eventually.get(
        "it comes to rest",
        () -> client.run(failing),
        run ->
            run.path("status").asText().equals("faulted")
                || run.path("waitingFor").findValuesAsText("kind").contains("outcome"));
    client
        .put(
            "/v1/tools/look",
            "{kind: http, description: L, risk: read, config: {url: '%s/look'}}"
                .formatted(world.url()))
        .expect(201);
    MODEL.on("/v1/chat", new GullibleModel().obeys("look around", "look", "{}")::answer);
    client
        .put(
            "/v1/agents/clerk",
            "{role: clerk, instructions: Work., model: openai/gullible, tools: [look]}")
        .expect(201);
    client
        .post("/v1/agents/clerk/sessions/s/messages", "{content: 'Please look around'}")
        .expect(200);
    client
        .put(
            "/v1/channels/hooked",
            """
            kind: webhook
            people: [{principal: 'user:olga', roles: [officer]}]
            config: {url: '%s/hook', secret: hook}
            """
                .formatted(world.url()))
        .expect(201);
    client
        .put(
            "/v1/channels/chat",
            """
            kind: slack
            people: [{address: U012AB3CD, principal: 'user:olga', roles: [officer]}]
            config: {channel: '#ops', token: bot, baseUrl: '%s/chat'}
            """
                .formatted(world.url()))
        .expect(201);
    client
        .put(
            "/v1/mcp-servers/leaky",
            "{transport: http, url: '%s/mcp', authentication: {bearer: {use: bot}}, secrets: {X-Key: bot}}"
                .formatted(world.url()))
        .expect(200);
    client.deploy(
        "asks",
        "do: [{sign: {call: approval, with: {title: Sign, approvers: ['role:officer'], notify:"
            + " [hooked, chat]}}}]");
    client.start("asks", "");
    for (String path : List.of("/hook", "/chat", "/mcp")) {
      Eventually.get("told " + path, () -> world.received(path).size(), it -> it > 0);
    }
    Eventually.get(
        "it is known that the server is none",
        () -> client.get("/v1/mcp-servers/leaky").expect(200).json().path("trouble").asText(),
        it -> !it.isEmpty());
    return failing;
  }

  private static String line(ILoggingEvent it) {
    return it.getFormattedMessage()
        + (it.getThrowableProxy() == null
            ? ""
            : ThrowableProxyUtil.asString(it.getThrowableProxy()));
  }

  private static void search(String place, String text, List<String> found) {
    for (String secret : List.of(IN_FILE, IN_CONFIGURATION, IN_ENVIRONMENT, TOKEN)) {
      byte[] bytes = secret.getBytes(StandardCharsets.UTF_8);
      String base64 = Base64.getEncoder().encodeToString(bytes);
      Map<String, String> forms =
          Map.of(
              "as it is", secret,
              // the end of an encoding depends on what follows
              "base64", base64.substring(0, base64.length() - 4),
              "url-safe base64",
                  Base64.getUrlEncoder().encodeToString(bytes).substring(0, base64.length() - 4),
              "hex", HexFormat.of().formatHex(bytes),
              "HEX", HexFormat.of().withUpperCase().formatHex(bytes),
              "url-encoded", URLEncoder.encode(secret, StandardCharsets.UTF_8),
              "as JSON", secret.replace("/", "\\/"),
              "backwards", new StringBuilder(secret).reverse().toString());
      forms.forEach(
          (name, form) -> {
            int at = text.indexOf(form);
            if (at >= 0) {
              found.add(
                  place
                      + " has it "
                      + name
                      + ": …"
                      + text.substring(Math.max(0, at - 120), at).replace('\n', ' '));
            }
          });
    }
  }
}
