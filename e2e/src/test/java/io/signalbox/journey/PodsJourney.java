package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.deploy.HelmChart;
import io.signalbox.boot.deploy.Manifests;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests nodes that have the chart's pod configuration and no Kubernetes API. */
@Tag("long")
class PodsJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final String ADMIN_KEY = "of-the-administrator";
  private static final int CONTACT_PORT = 7626;

  @Test
  void theLastOfThreePodsServesAndSoDoesTheLastOfTwo() throws Exception {
    Path data = TestDataFolders.make("pods");
    List<JsonNode> objects =
        Manifests.read(
            HelmChart.render(
                "--set=secrets.tls=nodes,secrets.content=content,secrets.environment=more",
                "--set=config=signalbox.log.level=WARNING"));
    Kubelet kubelet = new Kubelet(objects, data, secrets(data));
    try (ServerProcess first = kubelet.start("127.0.0.2");
        ServerProcess second = kubelet.start("127.0.0.3");
        ServerProcess third = kubelet.start("127.0.0.4")) {
      Client one = new Client(first.address(), ADMIN_KEY);
      var _ = second.address();
      Client three = new Client(third.address(), ADMIN_KEY);
      one.as("").get("/metrics").expect(200);
      Eventually.get("three members", () -> members(one), count -> count == 3);
      assertThat(strangerAsksWhoIsThere()).isEqualTo(404);
      one.deploy("rests", "do: [{rest: {wait: {seconds: 5}}}]");
      one.deploy(
          "asks",
          "do: [{sign: {call: approval, with: {title: Go on, approvers: ['role:officer']}}}]");
      Map<String, String> approvals = new HashMap<>(); // some of them on the node that dies
      for (int i = 0; i < 9; i++) {
        String asks = one.startInCluster("asks", "");
        approvals.put(asks, one.waiting(asks, "approval").at("/waitingFor/0/id").asText());
      }
      String run = one.startInCluster("rests", "");
      first.kill();
      second.kill();
      three.completed(run);
      Client officer = three.keyFor("user:olga", "officer");
      for (String approval : approvals.values()) {
        officer.post("/v1/approvals/" + approval + "/decisions", "{decision: approve}").expect(200);
      }
      for (String asks : approvals.keySet()) {
        three.completed(asks);
      }
      Eventually.get("one member", () -> members(three), count -> count == 1);
      try (ServerProcess fourth = kubelet.start("127.0.0.5")) {
        Client four = new Client(fourth.address(), ADMIN_KEY);
        String next = three.startInCluster("rests", "");
        third.kill();
        four.completed(next);
        Eventually.get("one member", () -> members(four), count -> count == 1);
      }
    }
    TestDataFolders.delete(data);
  }

  @Test
  void aSinglePodWaitsForNoOtherAndIsReplacedInAnUpgrade() throws Exception {
    Path data = TestDataFolders.make("pod");
    List<JsonNode> objects = Manifests.read(HelmChart.render("--set=defaults.replicas=1"));
    Kubelet kubelet = new Kubelet(objects, data, secrets(data));
    try (ServerProcess old = kubelet.start("127.0.0.2")) {
      assertThat(members(new Client(old.address(), ADMIN_KEY))).isEqualTo(1);
      try (ServerProcess next = kubelet.start("127.0.0.3")) {
        Client client = new Client(next.address(), ADMIN_KEY);
        assertThat(members(client)).isEqualTo(2);
        old.signal("TERM");
        Eventually.get("the new one alone", () -> members(client), count -> count == 1);
      }
    }
    TestDataFolders.delete(data);
  }

  private static Map<String, Map<String, String>> secrets(Path data) throws Exception {
    Path folder = data.resolve("certificates");
    new PemCertificateAuthority(folder).renew();
    return Map.of(
        "signalbox",
        Map.of(
            "admin-key", ADMIN_KEY,
            "cluster-secret", "only the nodes know this",
            "database-url", DATABASE.url(),
            "database-user", DATABASE.user(),
            "database-password", DATABASE.password()),
        "nodes",
        Map.of(
            "tls.crt", Files.readString(folder.resolve("node.pem")),
            "tls.key", Files.readString(folder.resolve("node-key.pem")),
            "ca.crt", Files.readString(folder.resolve("authority.pem"))),
        "content",
        Map.of("content.key", "0123456789abcdef".repeat(4)),
        "more",
        Map.of("SIGNALBOX_HTTP_OPEN_METRICS", "true"));
  }

  private static int members(Client client) throws Exception {
    return client.get("/v1/cluster").expect(200).json().path("members").size();
  }

  private static int strangerAsksWhoIsThere() throws Exception {
    try (HttpClient stranger = HttpClient.newHttpClient()) {
      URI contact = URI.create("http://127.0.0.2:" + CONTACT_PORT + "/bootstrap/seed-nodes");
      return stranger
          .send(HttpRequest.newBuilder(contact).build(), HttpResponse.BodyHandlers.discarding())
          .statusCode();
    }
  }
}
