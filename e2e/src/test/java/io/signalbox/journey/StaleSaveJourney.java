package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Changes every kind of resource in the API document with outdated and current entity tags. */
class StaleSaveJourney {
  private static final String IF_MATCH = "If-Match";
  private static final String IF_NONE_MATCH = "If-None-Match";
  private static final int RACERS = 4;
  private static final String AGENT = "{model: scripted/x, script: [{reply: Done}], role: %s}";
  private static final String CREW =
      "{members: [base], tasks: [{name: all, member: base, description: %s}]}";
  private static final String WORKFLOW =
      "{document: {dsl: '1.0.3', namespace: shop, name: %s, version: '%s'}, do: [{a: {set: {b: 1}}}]}";

  /** These start work or hold one person's token, and are no stored definitions. */
  private static final Set<String> WITHOUT_TAGS =
      Set.of("/v1/tasks/{name}", "/v1/me/connections/{server}");

  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway(LiveGateway.masterKey());

  /**
   * Two versions of one resource.
   *
   * @param exists whether the resource exists before its first save
   */
  private record Sample(String path, String first, String second, boolean exists) {
    static Sample of(String path, String body) {
      return of(path, body, "one", "other");
    }

    static Sample of(String path, String body, Object first, Object second) {
      return new Sample(path, body.formatted(first), body.formatted(second), false);
    }

    Sample existing() {
      return new Sample(path, first, second, true);
    }

    boolean fits(String pattern) {
      return path.matches(pattern.replaceAll("\\{\\w+}", "[^/]+"));
    }
  }

  private static final List<Sample> SAMPLES = new ArrayList<>();

  private final Client admin = GATEWAY.client();

  @BeforeAll
  static void storeWhatTheSamplesName() throws Exception {
    Client admin = GATEWAY.client();
    admin.put("/v1/secrets/base", "{value: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw}").expect(201);
    admin.put("/v1/agents/base", AGENT.formatted("Base")).expect(201);
    admin.put("/v1/crews/base", CREW.formatted("Base")).expect(201);
    admin.put("/v1/knowledge/base", "{}").expect(200);
    admin.put("/v1/suites/base", "{}").expect(201);
    admin.post("/v1/workflows", WORKFLOW.formatted("base", "1.0.0")).expect(201);
    admin.post("/v1/agents/base/sessions/s/messages", "{content: Hello}").expect(200);
    admin.post("/v1/suites/base/cases", "sessions: [base/s]").expect(200);
    String saved = admin.get("/v1/suites/base/cases").json().at("/items/0/name").asText();
    String failing =
        "{document: {dsl: '1.0.3', namespace: journey, name: failing, version: '1.0.0'},"
            + " do: [{a: {raise: {error: {type: 'https://example.com/broken', status: 500}}}}]}";
    admin.post("/v1/workflows", failing).expect(201);
    admin.post("/v1/runs", "workflow: {namespace: journey, name: failing}");
    String problem = RepairJourney.awaitProblem(admin, "failing", 1);
    String service =
        "{baseUrl: 'http://127.0.0.1:1', operations: [get], description: %s, document: {openapi: 3.1.0, info: {title: Shop, version: '1'},"
            + " paths: {/order: {get: {operationId: get, responses: {'200': {description: The order.}}}}}}}";
    String url = "url: 'http://127.0.0.1:1/%s'";
    String required = "{suite: base, minRepeats: %s}";
    Collections.addAll(
        SAMPLES,
        Sample.of("/v1/access-settings", "{memberDefault: %s}", false, true).existing(),
        Sample.of("/v1/agents/it", AGENT),
        Sample.of("/v1/agents/base/draft", AGENT),
        Sample.of("/v1/agents/base/required-suite", required, 1, 2),
        Sample.of("/v1/audit/holds/it", "{namespace: none, reason: %s}"),
        Sample.of("/v1/audit/retention", "{modelCalls: %s}", "P30D", "forever").existing(),
        Sample.of(
            "/v1/budgets/it", "{scope: {namespace: none}, limits: {calls: %s}, period: P1D}", 1, 2),
        Sample.of("/v1/channels/it", "{kind: webhook, config: {secret: base, " + url + "}}"),
        Sample.of("/v1/crews/it", CREW),
        Sample.of("/v1/crews/base/draft", CREW),
        Sample.of("/v1/crews/base/required-suite", required, 1, 2),
        Sample.of(
            "/v1/grants/it",
            "{tool: echo, arguments: {}, until: '2999-01-01T00:00:00Z', reason: %s}"),
        Sample.of(
            "/v1/guardrails/it",
            "{checks: [{detector: words, any: [%s], 'on': [result], action: flag}]}"),
        Sample.of("/v1/hooks/it", "{type: %s, secret: base}", "standard", "github"),
        Sample.of("/v1/knowledge/it", "{every: %s}", "PT1H", "PT2H"),
        Sample.of("/v1/knowledge/base/documents/it.txt", "The %s text."),
        Sample.of("/v1/mcp-servers/it", "{transport: http, " + url + "}"),
        Sample.of("/v1/model-routes/it", "{models: [{model: scripted/%s}]}"),
        Sample.of("/v1/openapi-services/it", service),
        Sample.of("/v1/owners/agent/base", "{shared: %s}", false, true).existing(),
        Sample.of("/v1/owners/workflow/shop/base", "{shared: %s}", false, true).existing(),
        Sample.of("/v1/policies/it", "{rules: [{effect: deny, tools: [echo], reason: %s}]}"),
        Sample.of("/v1/price-lists/it", "{prices: {%s: {input: 1, output: 2}}}"),
        Sample.of("/v1/problems/" + problem, "{state: %s}", "muted", "resolved").existing(),
        Sample.of("/v1/providers/it", "{kind: openai, baseUrl: 'http://127.0.0.1:1/%s'}"),
        Sample.of("/v1/reservations/it", "{tools: [%s]}"),
        Sample.of("/v1/roles/it", "{permissions: ['run:read'], description: %s}"),
        Sample.of("/v1/searches/it", "{title: %s, query: {}}"),
        Sample.of("/v1/secrets/it", "{value: the-%s-value}"),
        Sample.of("/v1/suites/it", "{description: %s}"),
        Sample.of("/v1/suites/base/cases/" + saved, "{input: %s}").existing(),
        Sample.of("/v1/taint-rules/it", "{onSteered: block, description: %s}"),
        Sample.of("/v1/teams/it", "{members: ['user:%s']}"),
        Sample.of(
            "/v1/tools/it", "{kind: http, description: Reads., risk: read, config: {" + url + "}}"),
        Sample.of("/v1/toolsets/it", "{tools: [echo], description: %s}"));
  }

  @TestFactory
  Stream<DynamicTest> aStaleSaveChangesNoKindOfResource() throws Exception {
    return admin
        .get("/openapi.json")
        .expect(200)
        .json()
        .path("paths")
        .propertyStream()
        .filter(it -> it.getKey().startsWith("/v1/") && !WITHOUT_TAGS.contains(it.getKey()))
        .filter(it -> it.getValue().has("put") || it.getValue().has("patch"))
        .map(it -> DynamicTest.dynamicTest(it.getKey(), () -> walk(it.getKey(), it.getValue())));
  }

  private void walk(String pattern, JsonNode route) throws Exception {
    List<Sample> samples = SAMPLES.stream().filter(it -> it.fits(pattern)).toList();
    assertThat(samples).as("Add a sample of %s to this journey.", pattern).hasSize(1);
    Sample sample = samples.getFirst();
    String path = sample.path();
    String method = route.has("put") ? "PUT" : "PATCH";
    for (String it : List.of("put", "patch", "delete")) {
      assertThat(!route.has(it) || route.get(it).toString().contains("parameters/IfMatch"))
          .as("The API document gives %s the parameter IfMatch.", it.toUpperCase(Locale.ROOT))
          .isTrue();
    }

    if (!sample.exists()) {
      assertStale(save(method, path, sample.first(), IF_MATCH, "*"));
    }
    String condition = sample.exists() ? IF_MATCH : IF_NONE_MATCH;
    String seen = tagOf(save(method, path, sample.first(), condition, "*"));
    assertThat(read(path, route).getKey()).isEqualTo(seen);

    String current = tagOf(save(method, path, sample.second()));
    Map.Entry<String, JsonNode> colleagues = read(path, route);
    assertThat(colleagues.getKey()).isEqualTo(current).isNotEqualTo(seen);
    assertStale(save(method, path, sample.first(), IF_MATCH, seen));
    assertStale(save(method, path, sample.second(), IF_MATCH, seen));
    assertStale(save(method, path, sample.first(), IF_NONE_MATCH, "*"));
    if (route.has("delete")) {
      assertStale(admin.send("DELETE", path, "", IF_MATCH, seen));
    }
    assertThat(read(path, route)).isEqualTo(colleagues);

    String latest = race(() -> save(method, path, sample.first(), IF_MATCH, current));
    assertThat(read(path, route).getKey()).isEqualTo(latest).isNotEqualTo(current);
    if (route.has("delete")) {
      admin.send("DELETE", path, "", IF_MATCH, latest).expect(204);
      assertThat(save(method, path, sample.first(), IF_MATCH, latest).status()).isIn(404, 412);
    }
  }

  @Test
  void aWorkflowIsPublishedAndDeletedOnlyOverTheVersionThatWasSeen() throws Exception {
    String path = "/v1/workflows/shop/edited";
    String first = WORKFLOW.formatted("edited", "1.0.0");
    String mine = WORKFLOW.formatted("edited", "1.2.0");
    String seen = tagOf(admin.post("/v1/workflows", first, IF_NONE_MATCH, "*"));
    String current = tagOf(admin.post("/v1/workflows", WORKFLOW.formatted("edited", "1.1.0")));
    assertThat(tagOf(admin.get(path))).isEqualTo(current);
    assertThat(tagOf(admin.get(path + "/1.0.0?format=yaml"))).isEqualTo(seen);

    assertStale(admin.post("/v1/workflows", mine, IF_MATCH, seen));
    assertStale(admin.post("/v1/workflows", mine, IF_NONE_MATCH, "*"));
    assertStale(admin.send("DELETE", path, "", IF_MATCH, seen));
    assertStale(admin.send("DELETE", path + "/1.1.0", "", IF_MATCH, seen));
    assertThat(admin.get(path).json().path("items")).hasSize(2);

    String latest = race(() -> admin.post("/v1/workflows", mine, IF_MATCH, current));
    admin.send("DELETE", path + "/1.0.0", "", IF_MATCH, seen).expect(204);
    admin.send("DELETE", path, "", IF_MATCH, latest).expect(204);
    admin.get(path).problem(404);
  }

  @Test
  void aVersionThatIsPublishedDuringADeletionRemainsAndFailsNothing() throws Exception {
    String path = "/v1/workflows/shop/long";
    for (int i = 0; i < 12; i++) {
      admin.post("/v1/workflows", WORKFLOW.formatted("long", "1.0." + i)).expect(201);
    }
    String seen = tagOf(admin.get(path));

    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var deletion = threads.submit(() -> admin.send("DELETE", path, "", IF_MATCH, seen));
      while (!deletion.isDone() && admin.get(path + "/1.0.0").status() == 200) {
        Thread.onSpinWait();
      }
      admin.post("/v1/workflows", WORKFLOW.formatted("long", "2.0.0")).expect(201);
      deletion.get().expect(204);
    }
    assertThat(admin.get(path).json().findValuesAsText("version")).containsExactly("2.0.0");
  }

  @Test
  void aRefusedSaveDoesNotTakeTheName() throws Exception {
    assertStale(save("PUT", "/v1/suites/unused", "{}", IF_MATCH, "*"));
    assertStale(save("PUT", "/v1/knowledge/unused", "{}", IF_MATCH, "*"));
    assertStale(save("PUT", "/v1/agents/unused/draft", AGENT.formatted("Clerk"), IF_MATCH, "*"));

    for (String kind : List.of("suite", "knowledge", "agent")) {
      admin.get("/v1/owners/" + kind + "/unused").expect(404);
      admin.get("/v1/owners/" + kind + "/base").expect(200);
    }
  }

  @Test
  void anImportOrADeletionDestroysNoCaseThatWasNotSeen() throws Exception {
    String path = "/v1/suites/growing";
    String seen = tagOf(admin.put(path, "{}"));
    ObjectNode files = (ObjectNode) admin.post(path + "/export", "{}").expect(200).json();
    String body = files.retain("files").put("replace", true).toString();
    admin.post(path + "/cases", "sessions: [base/s]").expect(200);

    assertStale(admin.post(path + "/import", body, IF_MATCH, seen));
    assertStale(admin.post(path + "/import", body, IF_NONE_MATCH, "*"));
    assertStale(admin.send("DELETE", path, "", IF_MATCH, seen));
    assertThat(admin.get(path).json().path("cases").asInt()).isOne();

    String imported = tagOf(admin.post(path + "/import", body, IF_MATCH, tagOf(admin.get(path))));
    assertThat(admin.get(path).json().path("cases").asInt()).isZero();
    admin.send("DELETE", path, "", IF_MATCH, imported).expect(204);
  }

  @Test
  void aRollbackReplacesOnlyTheVersionThatWasSeen() throws Exception {
    String path = "/v1/agents/restored";
    String seen = tagOf(admin.put(path, AGENT.formatted("First")));
    admin.put(path, AGENT.formatted("Second")).expect(201);
    String current = admin.get(path + "/versions").json().at("/etags/2").asText();

    assertStale(admin.post(path + "/rollback", "version: 1", IF_MATCH, seen));
    admin.post(path + "/rollback", "version: 1", IF_MATCH, current).expect(201);
  }

  @Test
  void aCorrectionReplacesOnlyTheMemoryThatWasSeen() throws Exception {
    String path = "/v1/memory/agent:corrected";
    String correction = "{text: %s, trust: trusted, supersedes: %s}";
    JsonNode seen = admin.post(path, "{text: Bonn, trust: trusted}").expect(201).json().path("id");
    admin.post(path, correction.formatted("Graz", seen)).expect(201);

    admin.post(path, correction.formatted("Oslo", seen)).expect(409);
    admin.send("DELETE", path + "/" + seen, "").expect(200);
    admin.post(path, correction.formatted("Oslo", seen)).expect(404);
    assertThat(admin.get(path).json().findValuesAsText("text")).containsExactly("Graz");
  }

  @Test
  void aTagMatchesInAListAndAsACompressingProxyPassesItOn() throws Exception {
    String path = "/v1/toolsets/forms";
    String body = "{tools: [echo]}";
    String tag = race(() -> save("PUT", path, body, IF_NONE_MATCH, "*"));

    for (String header :
        List.of("\"a,b\", " + tag, "W/" + tag, tag.replaceFirst("\"$", "-gzip\""))) {
      save("PUT", path, body, IF_MATCH, header).expect(200);
      assertStale(save("PUT", path, body, IF_NONE_MATCH, header));
    }
    for (String header : List.of("\"a\", W/\"b\"", "\"*\"", "unquoted", "\"open", "")) {
      assertStale(save("PUT", path, body, IF_MATCH, header));
    }
  }

  @Test
  void theTagOfASecretDoesNotFollowItsValue() throws Exception {
    String path = "/v1/secrets/rotated";
    String first = tagOf(admin.put(path, "{value: the-same-value}"));
    admin.put(path, "{value: another-value}").expect(201);

    assertThat(tagOf(admin.put(path, "{value: the-same-value}"))).isNotEqualTo(first);
    assertStale(save("PUT", path, admin.get(path).response().body(), IF_MATCH, first));
  }

  @Test
  void aRouteWithoutTagsRefusesAPreconditionInsteadOfIgnoringIt() throws Exception {
    JsonNode key = admin.post("/v1/keys", "{principal: 'user:ada'}").expect(201).json();
    String path = "/v1/keys/" + key.path("id").asText();

    assertStale(admin.send("DELETE", path, "", IF_MATCH, "\"any\""));
    admin.as(key.path("secret").asText()).get("/v1/me").expect(200);
    admin.send("DELETE", path, "", IF_MATCH, "*").expect(204);
  }

  /** Sends one request several times at once, and returns the tag of the only one that passes. */
  private static String race(Callable<Client.Reply> request) throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Client.Reply> passed =
          threads.invokeAll(Collections.nCopies(RACERS, request)).stream()
              .map(Future::resultNow)
              .filter(it -> it.status() != 412)
              .toList();
      assertThat(passed).hasSize(1);
      return tagOf(passed.getFirst());
    }
  }

  private Client.Reply save(String method, String path, String body, String... condition)
      throws Exception {
    boolean isText = path.endsWith(".txt");
    List<String> headers = new ArrayList<>(List.of(condition));
    Collections.addAll(headers, "Content-Type", isText ? "text/plain" : "application/json");
    String sent = isText ? body : Client.yaml(body).toString();
    return admin.send(method, path, sent, headers.toArray(String[]::new));
  }

  /** Returns the tag and the content of a resource. Its list, if it has one, has the same tag. */
  private Map.Entry<String, JsonNode> read(String path, JsonNode route) throws Exception {
    String name = path.substring(path.lastIndexOf('/') + 1);
    String parent = path.substring(0, path.lastIndexOf('/'));
    if (parent.endsWith("/documents")) {
      JsonNode document = admin.get(parent.replace("/documents", "")).json().at("/documents/0");
      return Map.entry(document.path("etag").asText(), document);
    }
    JsonNode list = admin.get(parent).json();
    if (!route.has("get")) {
      return Map.entry(list.path("etags").path(name).asText(), list);
    }
    Client.Reply reply = admin.get(path).expect(200);
    if (list.has("items") && !path.startsWith("/v1/problems") && !parent.equals("/v1/audit")) {
      assertThat(list.path("etags").path(name).asText()).isEqualTo(tagOf(reply));
    }
    // The gateway changes these fields by itself.
    var observed = List.of("health", "trouble", "since", "lookedAt", "chart", "figures", "usage");
    return Map.entry(tagOf(reply), ((ObjectNode) reply.json()).remove(observed));
  }

  private static String tagOf(Client.Reply reply) {
    assertThat(reply.status()).as(reply.response().body()).isBetween(200, 201);
    assertThat(reply.header("ETag")).matches("\"\\w+\"");
    return reply.header("ETag");
  }

  private static void assertStale(Client.Reply reply) throws Exception {
    assertThat(reply.expect(412).json().path("code").asText()).isEqualTo("precondition_failed");
  }
}
