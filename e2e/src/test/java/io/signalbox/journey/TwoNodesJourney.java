package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetupTest;
import io.signalbox.boot.TestDatabase;
import io.signalbox.journey.RecordingService.Said;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that both nodes of a cluster obey a freeze in time and that a link decides once. */
@Tag("long")
class TwoNodesJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final GreenMail MAIL = new GreenMail(ServerSetupTest.SMTP.dynamicPort());
  private static final Pattern LINK = Pattern.compile("(/v1/links/\\S+)");
  private static final List<ServerProcess> SERVERS = new ArrayList<>();
  private static final List<Client> NODES = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    MAIL.setUser("gate@example.com", "gate", "post-office");
    MAIL.start();
    Path data = TestDataFolders.make("pair");
    // A run whose agent's model call is held by a freeze gets no input, so it is shown as suspended
    // only after its next recheck. The default interval is as long as a test waits.
    Path settings =
        Files.writeString(
            data.resolve("settings.conf"),
            """
            signalbox.runtime.notifications { poll-interval = 100 ms, min-backoff = 100 ms }
            signalbox.runtime.runs.recheck-interval = 10 s
            signalbox.agents.tools.secrets.values.mail-password = "post-office"
            """);
    int port = Ports.forThreeNodes();
    for (int node = 1; node <= 2; node++) {
      SERVERS.add(
          ServerProcess.start(
              data,
              "--port",
              Integer.toString(port),
              "--nodes",
              "2",
              "--node-index",
              Integer.toString(node),
              "--config",
              settings.toString(),
              "--db-url",
              LiveGateway.address(DATABASE)));
    }
    for (ServerProcess server : SERVERS) {
      NODES.add(server.ready());
    }
    Eventually.get(
        "two members",
        () -> NODES.getFirst().get("/v1/cluster").expect(200).json(),
        cluster -> cluster.path("members").size() == 2);
  }

  @AfterAll
  static void stop() throws Exception {
    for (ServerProcess server : SERVERS) {
      server.close();
    }
    MAIL.stop();
  }

  @Test
  void aStatelessCallerReachesOneSessionOfAnMcpServerThroughEveryNode() throws Exception {
    try (NodeJsRunner.Server server = NodeJsRunner.serve(Map.of(), "stateful.mjs")) {
      McpClient.federate(
          NODES.getFirst(),
          "desk",
          "{transport: http, url: 'http://127.0.0.1:%d/mcp'}".formatted(server.port()));
      Set<JsonNode> sessions = new HashSet<>();
      for (int call = 0; call < 12; call++) {
        Client node = NODES.get(call % 2);
        sessions.add(
            Eventually.get(
                    "the node knows the tool",
                    () -> McpStatelessJourney.callTool(node, "desk.session", "{}", "{}"),
                    it -> it.has("content") && !it.has("isError"))
                .path("content"));
      }
      assertThat(sessions).hasSize(1);
    }
  }

  @Test
  void aLinkThatIsUsedOnTwoNodesAtOnceDecidesOnce() throws Exception {
    Client admin = NODES.getFirst();
    admin
        .put(
            "/v1/channels/mail",
            """
            kind: email
            people: [{address: olga@example.com, principal: 'user:olga', roles: [officer]}]
            config: {host: 127.0.0.1, port: %d, security: none, from: gate@example.com,
                     username: gate, password: mail-password}
            """
                .formatted(MAIL.getSmtp().getPort()))
        .expect(201);
    admin.deploy(
        "races",
        "do: [{sign: {call: approval, with: {title: Sign, approvers: ['role:officer'], notify: [mail]}}}]");
    for (int round = 1; round <= 5; round++) {
      String run = admin.startInCluster("races", "");
      int mails = round;
      Eventually.get("the mail", () -> MAIL.getReceivedMessages().length, sent -> sent == mails);
      Matcher link =
          LINK.matcher(String.valueOf(MAIL.getReceivedMessages()[round - 1].getContent()));
      assertThat(link.find()).isTrue();
      List<Integer> answers =
          atOnce(
              node ->
                  NODES
                      .get(node)
                      .as("")
                      .send(
                          "POST",
                          link.group(1),
                          node == 0 ? "decision=approve" : "decision=reject",
                          "Content-Type",
                          "application/x-www-form-urlencoded")
                      .status());
      assertThat(answers).as("one wins").containsOnlyOnce(200);
      assertThat(answers.stream().filter(it -> it == 409 || it == 410)).hasSize(1);
      assertThat(admin.completed(run).at("/output/decisions")).hasSize(1);
      assertThat(admin.run(run).at("/output/decision").asText())
          .isEqualTo(answers.getFirst() == 200 ? "approve" : "reject");
    }
  }

  private interface Try {
    int at(int node) throws Exception;
  }

  private static List<Integer> atOnce(Try what) throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      CountDownLatch go = new CountDownLatch(1);
      List<Future<Integer>> tries = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        int node = i;
        Callable<Integer> one =
            () -> {
              go.await();
              return what.at(node);
            };
        tries.add(threads.submit(one));
      }
      go.countDown();
      return List.of(tries.getFirst().get(), tries.getLast().get());
    }
  }

  @Test
  void aFreezePausesRunsAndTheirChildrenOnBothNodes() throws Exception {
    AtomicInteger ticks = new AtomicInteger();
    try (RecordingService outside =
        RecordingService.open()
            .on(
                "/tick",
                _ -> {
                  ticks.incrementAndGet();
                  return Said.json(200, "{}");
                })) {
      Client admin = NODES.getFirst();
      admin
          .put(
              "/v1/tools/tick",
              "{kind: http, description: T, risk: read, config: {url: '%s/tick'}}"
                  .formatted(outside.url()))
          .expect(201);
      admin
          .put(
              "/v1/agents/ticker",
              "{model: scripted/t, tools: [tick], script: [{tool: tick}, {tool: tick}, {reply: ok}]}")
          .expect(201);
      String loop =
          """
          do:
            - forever:
                for: {each: n, in: '[range(10000)]'}
                do:
                  - use: %s
                  - rest: {wait: {milliseconds: 50}}
          """;
      admin
          .send(
              "POST",
              "/v1/workflows",
              "document: {dsl: '1.0.3', namespace: below, name: child, version: '1.0.0'}\n"
                  + loop.formatted("{call: tool, with: {tool: tick}}"),
              "Content-Type",
              "application/yaml")
          .expect(201);
      admin.deploy(
          "parent",
          "do: [{sub: {run: {workflow: {namespace: below, name: child, version: '1.0.0'}}}}]");
      admin.deploy("plain", loop.formatted("{call: tool, with: {tool: tick}}"));
      admin.deploy("asks", loop.formatted("{call: agent, with: {agent: ticker, message: go}}"));
      for (int i = 0; i < 4; i++) {
        // from either node; where a run lives, sharding decides
        for (String workflow : List.of("parent", "plain", "asks")) {
          NODES.get(i % 2).startInCluster(workflow, "");
        }
      }
      Eventually.get("all of them tick", ticks::get, it -> it > 200);
      // what began before its node knew the tool has failed already
      int faulted = faulted();
      String id =
          NODES
              .getLast()
              .post("/v1/freezes", "{scope: 'namespace:journey', reason: drill}")
              .expect(201)
              .json()
              .path("id")
              .asText();
      Eventually.get(
          "every run is paused or waits for its paused child",
          TwoNodesJourney::openLoops,
          it -> !it.isEmpty() && it.stream().allMatch(run -> run.endsWith(" is suspended")));
      int stopped = ticks.get();
      NODES.getFirst().send("DELETE", "/v1/freezes/" + id, "").expect(204);
      Eventually.get("they go on", ticks::get, it -> it > stopped + 100);
      assertThat(faulted()).as("nothing fails because of a freeze").isEqualTo(faulted);
    }
  }

  private static List<String> openLoops() throws Exception {
    JsonNode runs = NODES.getFirst().get("/v1/runs?limit=100").expect(200).json().path("items");
    List<String> loops = List.of("child", "plain", "asks");
    return runs.valueStream()
        .filter(it -> loops.contains(it.at("/workflow/name").asText()) && !it.hasNonNull("endedAt"))
        .map(it -> it.at("/workflow/name").asText() + " is " + it.path("status").asText())
        .distinct()
        .toList();
  }

  private static int faulted() throws Exception {
    return NODES
        .getFirst()
        .get("/v1/runs?status=faulted&limit=100")
        .expect(200)
        .json()
        .path("items")
        .size();
  }
}
