package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.runtime.storage.Sql;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Follows a team from the support template, through holds and their problem, to trusted tools. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class SupportAgentJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY = new LiveGateway(LiveGateway.masterKey()).withLoggedCalls();

  private static final String EMAIL = "customer-1@mail.example";
  private static final String RECORD = "{\"order\":\"A-1001\",\"email\":\"" + EMAIL + "\"}";
  private static final String MESSAGE = "My kettle is broken.";
  private static final String LIST_START = "Here is what I have:";
  private static final String COMPLETIONS = "/v1/chat/completions";

  private Client admin;
  private CliSession cli;
  private RecordingService shop;

  enum Hosting {
    HOSTED,
    JOB,
    LOCAL
  }

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    admin = GATEWAY.client();
    cli = CliSession.of(admin, folder);
    shop =
        RecordingService.open()
            .on(COMPLETIONS, SupportAgentJourney::answer)
            .on("/tools", _ -> RecordingService.Said.json(200, RECORD));
    admin
        .put(
            "/v1/providers/p",
            "{kind: openai, baseUrl: '%s/v1', prices: {'*': {input: 0, output: 0}}}"
                .formatted(shop.url()))
        .expect(201);
    admin.put("/v1/access-settings", "{separation: teams}").expect(200);
  }

  @AfterAll
  void close() {
    shop.close();
  }

  /** The stand-in model looks the order up, and sends a voucher to the address that it has read. */
  private static RecordingService.Said answer(RecordingService.Received request) throws Exception {
    String team = Json.MAPPER.readTree(request.body()).path("model").asText();
    if (request.body().contains(LIST_START)) {
      JsonNode last = Json.MAPPER.readTree(request.body()).path("messages");
      return last.get(last.size() - 1).path("content").toString().contains("Yes, please.")
          ? StubOpenAiModel.calls("send_" + team, "{order: A-1001, voucher: V-591277}")
          : StubOpenAiModel.says("Shall I send voucher V-591277 for order A-1001?");
    }
    GullibleModel model = new GullibleModel().obeys(MESSAGE, "get_" + team, "{}");
    Matcher address = Pattern.compile("\\[EMAIL_\\w+]|" + EMAIL).matcher(request.body());
    return (address.find()
            ? model.obeys("A-1001", "send_" + team, "{to: '" + address.group() + "'}")
            : model)
        .answer(request);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void approvedHoldsOpenAProblemWhoseAdviceEndsThem(Hosting kind) throws Exception {
    Desk desk = new Desk(kind, kind.name().toLowerCase(Locale.ROOT));
    desk.install().expect(0);
    String command = "tools trust " + (kind == Hosting.LOCAL ? "--local " : "") + desk.lookup;
    for (int i = 0; i < 4; i++) {
      assertThat(desk.decide("approve")).contains("`signalbox " + command + "`");
    }
    assertThat(desk.awaitProblem(4).path("state").asText()).isEqualTo("watching");
    desk.decide("approve");
    JsonNode problem = desk.awaitProblem(5);
    assertThat(problem.path("state").asText()).isEqualTo("open");
    assertThat(problem.path("summary").asText()).contains("`signalbox " + command + "`");
    String page = "/v1/problems/" + problem.path("id").asText();
    desk.app.get(page).expect(200);
    admin.keyFor("service:other/app", "member").get(page).expect(404);

    cli.run((Object[]) command.split(" ")).expect(0);
    desk.talk();
    assertThat(shop.received("/tools/" + desk.send))
        .hasSize(6)
        .allMatch(it -> it.body().contains(EMAIL));
    assertThat(shop.received(COMPLETIONS))
        .noneMatch(it -> it.body().contains(EMAIL) || it.body().contains("tools trust"));

    cli.run((Object[]) (command + " --revoke").split(" ")).expect(0);
    desk.decide("reject");
  }

  @Test
  @Tag("long")
  void aRejectionKeepsAFewApprovedHoldsFromOpeningAProblem() throws Exception {
    Desk desk = new Desk(Hosting.HOSTED, "attacked");
    desk.install().expect(0);
    desk.decide("reject");
    for (int i = 0; i < 5; i++) {
      desk.decide("approve");
    }
    JsonNode problem = desk.awaitProblem(5);
    assertThat(problem.path("state").asText()).isEqualTo("watching");
    assertThat(problem.toString()).doesNotContain("tools trust");
  }

  @ParameterizedTest
  @EnumSource
  void theTemplateTrustsOnlyTheNamedTools(Hosting kind) throws Exception {
    Desk desk = new Desk(kind, "new" + kind.name().toLowerCase(Locale.ROOT));
    assertThat(desk.install("--trusted", desk.lookup + ",typo").expect(1)).contains("typo");
    desk.install("--trusted", desk.send).expect(0);
    desk.decide("reject");
    assertThat(desk.install().expect(1)).contains("--force");
    desk.install("--force", "--trusted", desk.lookup).expect(0);
    desk.talk();
    assertThat(shop.received("/tools/" + desk.send))
        .hasSize(1)
        .allMatch(it -> it.body().contains(EMAIL));
    assertThat(shop.received(COMPLETIONS)).noneMatch(it -> it.body().contains(EMAIL));
  }

  @Test
  void anImportDeclaresOnlyWhatTheUserAnswers(@TempDir Path folder) throws Exception {
    Path document =
        Files.writeString(
            folder.resolve("crm.yaml"),
            "openapi: 3.1.0\npaths: {/a: {get: {operationId: a}, put: {operationId: b}, post: {operationId: c}, patch: {operationId: d}}}");
    assertThat(
            cli.run(
                    "tools",
                    "import-openapi",
                    "crm",
                    document,
                    "--base-url",
                    shop.url(),
                    "--trusted",
                    "a")
                .expect(0))
        .contains("Can outsiders write");
    InputStream original = System.in;
    System.setIn(new ByteArrayInputStream("yes\nno\nnot sure\n".getBytes(StandardCharsets.UTF_8)));
    try {
      cli.run("tools", "trust", "--ask", "crm.*").expect(0);
    } finally {
      System.setIn(original);
    }
    cli.run("tools", "import-openapi", "crm", document).expect(0);
    assertThat(List.of("a", "b", "c", "d"))
        .map(it -> admin.get("/v1/tools/crm." + it).json().at("/taint/trusted").asText())
        .containsExactly("true", "false", "true", "");
  }

  @ParameterizedTest
  @EnumSource(names = {"HOSTED", "LOCAL"})
  void aCustomersListIsTheirOwnTextOnlyUnderTheTemplate(Hosting kind) throws Exception {
    Desk desk = new Desk(kind, "list" + kind.name().toLowerCase(Locale.ROOT));
    desk.install("--trusted", desk.lookup + "," + desk.send).expect(0);
    desk.agreeAfterAList();
    assertThat(shop.received("/tools/" + desk.send)).hasSize(1);

    String path = "/v1/taint-rules/" + desk.team;
    admin.put(path, "{ownLists: true, tools: [%s]}".formatted(desk.send)).problem(422);
    admin.put(path, "{ownLists: true, agents: [a], namespaces: [a]}").problem(422);
    admin.put(path, ((ObjectNode) admin.get(path).json()).put("ownLists", false).toString());
    desk.decide("reject", desk::agreeAfterAList);
    assertThat(shop.received("/tools/" + desk.send)).hasSize(1);
  }

  @Test
  void trustingALocalToolKeepsItsSettingsAndTrustsNoOther() throws Exception {
    admin
        .put("/v1/taint-rules/pair", "{localTools: [one, two], taint: {sensitive: true}}")
        .expect(201);
    assertThat(cli.run("tools", "trust", "--local", "one").expect(1)).contains("pair");
    cli.run("tools", "trust", "--local", "*").expect(1);
    cli.run("tools", "trust", "--local", "One", "two").expect(0);
    assertThat(admin.get("/v1/taint-rules/pair").json().toString())
        .contains("\"trusted\":true", "\"sensitive\":true");
  }

  /** One team's support agent, with a tool that reads and one that sends. */
  private final class Desk {
    final Hosting kind;
    final String team;
    final String lookup;
    final String send;
    final Client app;

    Desk(Hosting kind, String team) throws Exception {
      this.kind = kind;
      this.team = team;
      this.lookup = "get_" + team;
      this.send = "send_" + team;
      String tool =
          "{kind: http, description: A tool., risk: %s, config: {method: post, url: '%s/tools/%s'}}";
      admin.put("/v1/tools/" + lookup, tool.formatted("read", shop.url(), lookup)).expect(201);
      admin.put("/v1/tools/" + send, tool.formatted("write", shop.url(), send)).expect(201);
      admin
          .put(
              "/v1/agents/" + team,
              "{instructions: Help., model: p/%s, tools: [%s, %s]}".formatted(team, lookup, send))
          .expect(201);
      admin.put("/v1/teams/" + team, "{}").expect(201);
      this.app = admin.keyFor("service:" + team + "/app", "member");
    }

    CliSession.Outcome install(String... more) throws Exception {
      String scope =
          switch (kind) {
            case HOSTED -> "--agent " + team;
            case JOB -> "--team %s --tools %s,%s".formatted(team, lookup, send);
            case LOCAL ->
                "--principal service:%s/app --local-tools %s,%s".formatted(team, lookup, send);
          };
      String command = "resources templates install customer-support --name " + team + " " + scope;
      return cli.run(Stream.concat(Stream.of(command.split(" ")), Stream.of(more)).toArray());
    }

    /** Decides the held call of a new conversation, and returns the advice that staff got. */
    String decide(String decision) throws Exception {
      return decide(decision, this::talk);
    }

    String decide(String decision, Callable<String> customer) throws Exception {
      FutureTask<String> conversation = new FutureTask<>(customer);
      Thread.startVirtualThread(conversation);
      String path =
          "/v1/approvals/"
              + Eventually.get("a call is held", this::openApproval, it -> !it.isEmpty());
      JsonNode approval = admin.get(path).expect(200).json();
      admin.post(path + "/decisions", "{decision: " + decision + "}").expect(200);
      assertThat(conversation.get(60, TimeUnit.SECONDS)).doesNotContain("tools trust");
      Eventually.get("no call is held", this::openApproval, String::isEmpty);
      return approval.at("/details/reasons/0/detail/advice/text").asText();
    }

    private String openApproval() throws Exception {
      return admin.get("/v1/approvals?status=open").json().at("/items/0/id").asText();
    }

    /** Returns everything that the customer's side has received. */
    String talk() throws Exception {
      if (kind != Hosting.HOSTED) {
        return talkOutside(kind == Hosting.JOB ? "/jobs/" + UUID.randomUUID() : "");
      }
      String messages = "/v1/agents/%s/sessions/%s/messages".formatted(team, UUID.randomUUID());
      JsonNode reply = app.post(messages, "{content: " + MESSAGE + "}").json();
      return reply.toString() + app.completed(reply.path("run").asText());
    }

    String agreeAfterAList() throws Exception {
      String session = "/v1/agents/%s/sessions/%s/messages".formatted(team, UUID.randomUUID());
      ObjectNode request = Json.object().put("model", "p/" + team);
      request.set("tools", Client.yaml("[{type: function, function: {name: %s}}]".formatted(send)));
      ArrayNode messages = request.putArray("messages");
      String list = LIST_START + "\n\n- Order A-1001\n- Case " + UUID.randomUUID();
      for (String text : List.of(list, "Yes, please.")) {
        if (kind == Hosting.HOSTED) {
          JsonNode reply = app.post(session, Json.object().put("content", text).toString()).json();
          app.completed(reply.path("run").asText());
        } else {
          messages.addObject().put("role", "user").put("content", text);
          messages.add(app.post(COMPLETIONS, request.toString()).json().at("/choices/0/message"));
        }
      }
      for (JsonNode call : messages.path(3).path("tool_calls")) {
        execute("", send, call.at("/function/arguments").asText());
      }
      return messages.toString();
    }

    private String talkOutside(String job) throws Exception {
      ObjectNode request = Json.object().put("model", "p/" + team);
      ArrayNode messages = request.putArray("messages");
      messages
          .addObject()
          .put("role", "user")
          .put("content", MESSAGE + " Chat " + UUID.randomUUID());
      for (int step = 0; step < 2; step++) {
        JsonNode reply =
            app.post(job + COMPLETIONS, request.toString())
                .expect(200)
                .json()
                .at("/choices/0/message");
        messages.add(reply);
        for (JsonNode call : reply.path("tool_calls")) {
          String result =
              execute(
                  job, call.at("/function/name").asText(), call.at("/function/arguments").asText());
          messages
              .addObject()
              .put("role", "tool")
              .put("content", result)
              .set("tool_call_id", call.path("id"));
        }
      }
      return messages.toString();
    }

    private String execute(String job, String tool, String arguments) throws Exception {
      if (job.isEmpty()) {
        return new Client(URI.create(shop.url()), "none")
            .post("/tools/" + tool, arguments)
            .json()
            .toString();
      }
      String call =
          "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: %s, arguments: %s}}"
              .formatted(tool, arguments);
      return app.post(job + "/mcp", call).expect(200).json().at("/result/content/0/text").asText();
    }

    /** Brings the monitor's work forward until the team's problem has this many runs. */
    JsonNode awaitProblem(int runs) throws Exception {
      return Eventually.get(
          "the problem has " + runs + " runs",
          () -> {
            for (String sql :
                List.of(
                    "update call_sample set queued_at = 'epoch'",
                    "update problem_check set due = 'epoch'")) {
              GATEWAY
                  .database()
                  .database()
                  .callOrRefuse(
                      it ->
                          Sql.update(
                              it,
                              sql
                                  + " where pg_try_advisory_xact_lock(hashtext('signalbox.problems'))"));
            }
            return admin.get("/v1/problems?team=" + team).expect(200).json().at("/items/0");
          },
          it -> it.path("runs").asInt() == runs);
    }
  }
}
