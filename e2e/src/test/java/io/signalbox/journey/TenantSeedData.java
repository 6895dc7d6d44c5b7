package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates one resource of each kind in a tenant, each with a marker in its name or text, and
 * provides the parameters and bodies of requests about them.
 */
final class TenantSeedData {
  static final String MARKER = "zqx7marker";
  private static final String OPENAPI_SERVICE =
      "{baseUrl: 'STUB', operations: [ping], document: {openapi: '3.1.0', paths: {/ping: {get: {operationId: ping}}}}}";
  private static final Pattern PARAMETER = Pattern.compile("\\{([^}]+)}");

  /** By the path's first word and the parameter's name, such as {@code runs/id}. */
  private final Map<String, String> values = new HashMap<>();

  /** The address of the test's own server, which replaces STUB in bodies. */
  private final String stub;

  private TenantSeedData(String stub) {
    this.stub = stub;
  }

  /** What does not exist anywhere. */
  static TenantSeedData ghosts(TenantSeedData real) {
    TenantSeedData ghosts = new TenantSeedData(real.stub);
    real.values.forEach(
        (key, value) ->
            ghosts.values.put(key, value.replaceAll("[0-9a-f](?!\\d*$)|(?<!-)[0-9a-f]$", "c")));
    ghosts.values.put("memory/scope", "agent:ghost");
    ghosts.values.put("people/id", "user:ghost");
    return ghosts;
  }

  static TenantSeedData plant(Client admin, RecordingService outside) throws Exception {
    TenantSeedData it = new TenantSeedData(outside.url());
    String ns = MARKER + "-space";
    workflow(admin, ns, "fails", "do: [{a: {set: {b: '${ 1 + [] }'}}}]");
    admin.post("/v1/runs", "workflow: {namespace: " + ns + ", name: fails}").expect(201);
    workflow(
        admin,
        ns,
        "asks",
        "do: [{sign: {call: approval, with: {title: "
            + MARKER
            + ", approvers: ['role:officer'], notify: ["
            + MARKER
            + "-hook]}}}]");
    workflow(admin, ns, "timed", "schedule: {every: PT1H}\ndo: [{a: {set: {b: " + MARKER + "}}}]");
    put(
        admin,
        "channels",
        "hook",
        "kind: webhook\npeople: [{principal: 'user:olga', roles: [officer]}]\n"
            + "config: {url: '"
            + outside.url()
            + "/gone', secret: hook-key}");
    put(
        admin,
        "tools",
        "tool",
        "kind: http\ndescription: "
            + MARKER
            + "\nrisk: read\nconfig: {url: '"
            + outside.url()
            + "/tool'}");
    put(
        admin,
        "agents",
        "agent",
        "model: scripted/a\ninstructions: "
            + MARKER
            + "\nscript: [{reply: "
            + MARKER
            + "}, {reply: "
            + MARKER
            + "}]");
    put(
        admin,
        "grants",
        "grant",
        "tool: " + MARKER + "-tool\narguments: {}\nuntil: '2099-01-01T00:00:00Z'");
    put(admin, "budgets", "budget", "scope: 'tool:" + MARKER + "-tool'\nlimits: {calls: 1000}");
    put(admin, "roles", "role", "description: " + MARKER + "\npermissions: ['tool:read']");
    put(
        admin,
        "policies",
        "policy",
        "description: " + MARKER + "\nrules: [{effect: deny, tools: [" + MARKER + "-nothing]}]");
    put(admin, "teams", "team", "members: ['user:" + MARKER + "-person']");
    put(admin, "hooks", "hook", "{type: github, secret: hook-key}");
    put(admin, "reservations", "reserved", "tools: [" + MARKER + "-tool]");
    put(admin, "price-lists", "prices", "prices: {" + MARKER + ": {input: 1, output: 2}}");
    put(admin, "taint-rules", "taint", "description: " + MARKER + "\nonSteered: block");
    put(
        admin,
        "guardrails",
        "rail",
        "tools: ["
            + MARKER
            + "-nothing]\nchecks: [{detector: words, any: ["
            + MARKER
            + "], 'on': [result], action: flag}]");
    put(admin, "openapi-services", "api", it.body("PUT", "/v1/openapi-services/{name}"));
    put(admin, "toolsets", "set", "tools: [echo]");
    put(admin, "mcp-servers", "server", "transport: http\nurl: '" + outside.url() + "/mcp'");
    JsonNode run =
        admin
            .post(
                "/v1/runs",
                "workflow: {namespace: "
                    + ns
                    + ", name: asks}\nlabels: {m: "
                    + MARKER
                    + "}\ninput: {big: "
                    + (MARKER + " ").repeat(8000)
                    + "}")
            .expect(201)
            .json();
    String id = run.path("id").asText();
    admin.waiting(id, "approval");
    admin
        .put("/v1/audit/holds/" + MARKER + "-hold", "{run: '" + id + "', reason: " + MARKER + "}")
        .expect(200);
    admin
        .post(
            "/v1/agents/" + MARKER + "-agent/sessions/" + MARKER + "-session/messages",
            "content: " + MARKER)
        .expect(200);
    admin
        .put("/v1/crews/" + MARKER + "-crew", "{process: swarm, members: [" + MARKER + "-agent]}")
        .expect(201);
    admin
        .post(
            "/v1/crews/" + MARKER + "-crew/sessions/" + MARKER + "-session/messages",
            "content: " + MARKER)
        .expect(200);
    put(admin, "knowledge", "books", "{}");
    put(admin, "secrets", "secret", "value: " + MARKER + "-value");
    put(admin, "providers", "provider", it.body("PUT", "/v1/providers/{name}"));
    put(admin, "model-routes", "route", "models: [{model: nowhere/" + MARKER + "}]");
    admin.send("PUT", "/jobs/" + MARKER + "-job", "").expect(200);
    String lease =
        admin
            .put(
                "/v1/tasks/" + MARKER + "-leased",
                "{entryPoint: planted, claim: true, leaseSeconds: 3600}")
            .expect(200)
            .json()
            .at("/lease/id")
            .asText();
    admin.put("/jobs/" + MARKER + "-replay", "replay: " + MARKER + "-job").expect(200);
    // The route's provider does not exist, but the failed call is stored and logged.
    admin.send(
        "POST",
        "/v1/chat/completions",
        json("{model: " + MARKER + "-route, messages: [{role: user, content: " + MARKER + "}]}"),
        "Content-Type",
        "application/json",
        "Signalbox-Thread",
        MARKER + "-thread");
    String thread = first(admin, "/v1/threads").orElseThrow();
    admin.send("PUT", "/v1/knowledge/" + MARKER + "-books/documents/own.txt", MARKER).expect(200);
    admin.post("/v1/memory/agent:" + MARKER + "-scope", "text: " + MARKER).expect(201);
    String freeze =
        admin
            .post("/v1/freezes", "scope: 'tool:" + MARKER + "-frozen'\nreason: " + MARKER)
            .expect(201)
            .json()
            .path("id")
            .asText();
    String key =
        admin
            .post("/v1/keys", "principal: 'service:" + MARKER + "'")
            .expect(201)
            .json()
            .path("id")
            .asText();
    String approval =
        Eventually.get(
                "the approval is listed", () -> first(admin, "/v1/approvals"), Optional::isPresent)
            .orElseThrow();
    String letter =
        Eventually.get("a dead letter", () -> first(admin, "/v1/dead-letters"), Optional::isPresent)
            .orElseThrow();
    Matcher digest =
        Pattern.compile("/v1/blobs/([0-9a-f]{64})")
            .matcher(
                admin.get("/v1/runs/" + id + "/history").expect(200).response().body()
                    + admin.get("/v1/runs/" + id).expect(200).response().body());
    assertThat(digest.find()).as("a large value is linked to").isTrue();
    it.values.putAll(
        Map.ofEntries(
            Map.entry("workflows/namespace", ns),
            Map.entry("workflows/name", "asks"),
            Map.entry("resources/kind", "policy"),
            Map.entry("workflows/version", "1.0.0"),
            Map.entry("runs/id", id),
            Map.entry("threads/id", thread),
            Map.entry("models/model", MARKER + "-route"),
            Map.entry("v1beta/model", MARKER + "-route"),
            Map.entry("jobs/model", MARKER + "-route"),
            Map.entry("approvals/id", approval),
            Map.entry("actions/id", approval),
            Map.entry("dead-letters/id", letter),
            Map.entry("blobs/digest", digest.group(1)),
            Map.entry("cluster/address", "127.0.0.1:4"),
            Map.entry("audit/name", MARKER + "-hold"),
            Map.entry("agents/session", MARKER + "-session"),
            Map.entry("agents/waitId", MARKER + "-wait"),
            Map.entry("crews/session", MARKER + "-session"),
            Map.entry("crews/waitId", MARKER + "-wait"),
            Map.entry("freezes/id", freeze),
            Map.entry("model-routes/name", MARKER + "-route"),
            Map.entry("secrets/name", MARKER + "-secret"),
            Map.entry("providers/name", MARKER + "-provider"),
            Map.entry("jobs/job", MARKER + "-job"),
            Map.entry("replays/job", MARKER + "-replay"),
            Map.entry("a2a/skill", MARKER + "-agent"),
            Map.entry("crews/name", MARKER + "-crew"),
            Map.entry("knowledge/name", MARKER + "-books"),
            Map.entry("knowledge/document", "own.txt"),
            Map.entry("memory/scope", "agent:" + MARKER + "-scope"),
            Map.entry("memory/id", "987654321"),
            Map.entry("runs/conversation", "town"),
            Map.entry("searches/name", "own"),
            Map.entry("keys/id", key),
            Map.entry("hooks/name", MARKER + "-hook"),
            Map.entry("links/token", MARKER + "-token")));
    Map.of(
            "channels",
            "hook",
            "tools",
            "tool",
            "agents",
            "agent",
            "grants",
            "grant",
            "budgets",
            "budget",
            "roles",
            "role",
            "policies",
            "policy",
            "mcp-servers",
            "server",
            "guardrails",
            "rail",
            "taint-rules",
            "taint")
        .forEach((kind, name) -> it.values.put(kind + "/name", MARKER + "-" + name));
    it.values.put("hooks/tenant", "default");
    it.values.put("tasks/name", MARKER + "-leased");
    it.values.put("task-leases/lease", lease);
    it.values.put("reservations/name", MARKER + "-reserved");
    it.values.put("price-lists/name", MARKER + "-prices");
    put(
        admin,
        "tools",
        "personal",
        "{kind: http, description: d, risk: read, config: {url: '%s', authentication: {user: {method: token}}}}"
            .formatted(outside.url()));
    admin.put("/v1/me/connections/" + MARKER + "-personal", "token: " + MARKER).expect(200);
    it.values.put("me/server", MARKER + "-personal");
    it.values.put("connect/server", MARKER + "-personal");
    it.values.put("connections/server", "unconnected");
    it.values.put("openapi-services/name", MARKER + "-api");
    it.values.put("toolsets/name", MARKER + "-set");
    it.values.put("mcp/toolset", MARKER + "-set");
    it.values.put("mcp/server", MARKER + "-server");
    it.values.put(".well-known/server", MARKER + "-address");
    it.values.put(".well-known/toolset", MARKER + "-address");
    it.values.put("teams/name", MARKER + "-team");
    it.values.put("people/id", "user:" + MARKER + "-person");
    it.values.put("schedules/namespace", ns);
    it.values.put("schedules/name", "timed");
    it.values.put("me/id", key);
    it.plantSignOn(admin);
    it.plantSuite(admin, outside);
    String problems = "/v1/problems?workflow=" + ns + "/fails";
    String problem =
        Eventually.get("a problem", () -> first(admin, problems), Optional::isPresent)
            .orElseThrow();
    admin.post("/v1/problems/" + problem + "/repair", "{}").expect(202);
    it.values.put("problems/id", problem);
    return it;
  }

  private void plantSignOn(Client admin) throws Exception {
    values.put("me/code", "AAAA-AAAA");
    values.put(
        "scim/user",
        admin
            .post("/scim/v2/Users", "userName: " + MARKER + "-user")
            .expect(201)
            .json()
            .path("id")
            .asText());
    values.put(
        "scim/group",
        admin
            .post("/scim/v2/Groups", "displayName: " + MARKER + "-group")
            .expect(201)
            .json()
            .path("id")
            .asText());
  }

  /** The suite is imported, so that reading it needs no permission for a source. */
  private void plantSuite(Client admin, RecordingService outside) throws Exception {
    String suite = "/v1/suites/" + MARKER + "-suite";
    String name =
        admin
            .post(suite + "/cases", "sessions: [%1$s-agent/%1$s-session]".formatted(MARKER))
            .expect(200)
            .json()
            .at("/added/0/name")
            .asText();
    admin
        .post(
            suite + "/import",
            "{replace: true, files: %s}"
                .formatted(admin.post(suite + "/export", "{}").expect(200).json().get("files")))
        .expect(200);
    String evaluation =
        admin
            .post(suite + "/evaluations", "subject: {kind: external}")
            .expect(201)
            .json()
            .path("id")
            .asText();
    admin.post("/v1/evaluations/" + evaluation + "/trials/1/start", "{}").expect(200);
    // Changing a required suite needs a second permission, so another suite is the required one.
    admin.put("/v1/suites/" + MARKER + "-gate", "{}");
    for (String kind : List.of("agent", "crew")) {
      String path = "/v1/%ss/%s-%s".formatted(kind, MARKER, kind);
      admin.put(path + "/draft", body("PUT", "/v1/" + kind + "s/{name}/draft")).expect(200);
      admin.put(path + "/required-suite", "suite: " + MARKER + "-gate").expect(200);
    }
    outside.on("/model", _ -> StubOpenAiModel.says(MARKER));
    put(admin, "providers", "model", "{kind: openai, baseUrl: '" + outside.url() + "/model'}");
    String thread =
        admin
            .post(
                "/v1/chat/completions",
                "{model: %s-model/m, messages: [{role: user, content: hello}]}".formatted(MARKER))
            .expect(200)
            .header("Signalbox-Thread");
    String comparison =
        admin
            .post("/v1/threads/" + thread + "/model-comparisons", "model: " + MARKER + "-model/m")
            .expect(201)
            .json()
            .path("id")
            .asText();
    values.putAll(
        Map.of(
            "suites/name",
            MARKER + "-suite",
            "suites/case",
            name,
            "evaluations/id",
            evaluation,
            "model-comparisons/id",
            comparison));
  }

  private static Optional<String> first(Client admin, String list) throws Exception {
    JsonNode items = admin.get(list).expect(200).json().path("items");
    return items.isEmpty() ? Optional.empty() : Optional.of(items.get(0).path("id").asText());
  }

  private static void put(Client admin, String kind, String name, String yaml) throws Exception {
    Client.Reply reply = admin.put("/v1/" + kind + "/" + MARKER + "-" + name, yaml);
    assertThat(reply.status()).as(kind + " " + reply.response().body()).isIn(200, 201);
  }

  private static void workflow(Client admin, String namespace, String name, String text)
      throws Exception {
    admin
        .send(
            "POST",
            "/v1/workflows",
            "document: {dsl: '1.0.3', namespace: "
                + namespace
                + ", name: "
                + name
                + ", version: '1.0.0'}\n"
                + text,
            "Content-Type",
            "application/yaml")
        .expect(201);
  }

  /** Whatever would tell that these exist. */
  List<String> telling() {
    List<String> all = new ArrayList<>(List.of(MARKER));
    values.forEach(
        (key, value) -> {
          if (key.endsWith("/id") || key.endsWith("/digest")) {
            all.add(value);
          }
        });
    return all;
  }

  /** The path with its parameters filled in; a new kind of thing has to be planted first. */
  String path(String pattern) {
    if (pattern.equals("/v1/owners/{kind}/{name}")) {
      return "/v1/owners/suite/" + values.get("suites/name");
    }
    if (pattern.startsWith("/v1/owners/workflow/")) {
      return "/v1/owners/workflow/"
          + values.get("workflows/namespace")
          + "/"
          + values.get("workflows/name");
    }
    if (pattern.equals("/v1/references")) {
      return pattern + "?kind=tool&name=" + values.get("tools/name");
    }
    if (pattern.startsWith("/v1/agents/{name}/versions/{version}")) {
      return path(pattern.replace("{version}", "1"));
    }
    if (pattern.matches("/scim/.*\\{(name|urn)}")) {
      return pattern
          .replace("{name}", "User")
          .replace("{urn}", "urn:ietf:params:scim:schemas:core:2.0:User");
    }
    if (pattern.equals("/v1/me/grants/{name}")) {
      return pattern.replace("{name}", values.get("grants/name"));
    }
    if (pattern.contains("{trial}")) {
      return path(pattern.replace("{trial}", "1"));
    }
    if (pattern.equals("/jobs/{job}/comparison")) {
      return pattern.replace("{job}", values.get("replays/job"));
    }
    if (pattern.matches("/v1/runs/\\{id}/(comparison|decisions)")) {
      return pattern.replace("{id}", values.get("replays/job") + ".job");
    }
    String kind = pattern.replaceFirst("^/(v1/)?", "").replaceFirst("/.*", "");
    return PARAMETER
        .matcher(pattern)
        .replaceAll(
            it -> {
              String value = values.get(kind + "/" + it.group(1));
              assertThat(value).as("plant one for " + it.group(1) + " of " + pattern).isNotNull();
              return Matcher.quoteReplacement(value);
            });
  }

  /** What a request sends; a new route with a body has to say what. */
  String body(String method, String pattern) {
    String run = values.get("workflows/namespace");
    String text =
        switch (method + " " + pattern) {
          case "PUT /v1/searches/{name}" -> "{query: {status: faulted}}";
          case "POST /v1/workflows/try" ->
              "{definition: \"document: {dsl: '1.0.3', namespace: own, name: own, version: '1.0.0'}"
                  + "\\ndo: [{a: {set: {b: 1}}}]\"}";
          case "POST /v1/resources/check" -> "{resources: [{kind: role, name: own, spec: {}}]}";
          case "PUT /v1/owners/{kind}/{name}", "PUT /v1/owners/workflow/{namespace}/{name}" ->
              "{shared: true}";
          case "PUT /v1/tasks/{name}" -> "{entryPoint: planted}";
          case "POST /v1/task-claims" -> "{entryPoints: [planted]}";
          case "POST /v1/task-leases/{lease}" -> "{report: running, leaseSeconds: 3600}";
          case "POST /v1/expressions" -> "{expression: '1'}";
          case "POST /v1/workflows", "POST /v1/workflows/check" ->
              "document: {dsl: '1.0.3', namespace: own, name: own, version: '1.0.0'}\n"
                  + "do: [{a: {set: {b: 1}}}]";
          case "POST /v1/runs" ->
              "workflow: {namespace: " + run + ", name: " + values.get("workflows/name") + "}";
          case "POST /v1/runs/{id}/retry",
              "POST /v1/schedules/{namespace}/{name}/adopt",
              "POST /v1/schedules/{namespace}/{name}/pause",
              "POST /v1/schedules/{namespace}/{name}/resume" ->
              "{}";
          case "POST /v1/runs/{id}/resolve" -> "{action: retry}";
          case "POST /v1/runs/{id}/migrate" -> "{workflowVersion: '1.0.0', dryRun: true}";
          case "POST /v1/runs/{id}/fork" -> "{atSeq: 1}";
          case "POST /v1/events" -> "{specversion: '1.0', id: e1, source: s, type: t}";
          case "PUT /v1/hooks/{name}" -> "{type: github, secret: hook-key}";
          case "POST /v1/hooks/{name}",
              "POST /v1/hooks/{tenant}/{name}",
              "POST /v1/links/{token}" ->
              "{}";
          case "POST /v1/audit/erasures" -> "{runs: [nobody-knows], reason: why}";
          case "POST /v1/actions/{id}/corrections" -> "{outcome: reversed, reason: undone}";
          case "POST /v1/affected-runs/dismiss" -> "{all: true}";
          case "POST /v1/cluster/retention" -> "{keep: forever}";
          case "PUT /v1/audit/retention" -> "{modelCalls: forever}";
          case "PUT /v1/audit/holds/{name}" ->
              "{run: '" + values.get("runs/id") + "', reason: why}";
          case "POST /v1/approvals/{id}/decisions" -> "{decision: approve}";
          case "POST /v1/approvals/{id}/delegations" -> "{to: 'user:xenia'}";
          case "PUT /v1/grants/{name}" -> "{tool: t, arguments: {}, until: '2099-01-01T00:00:00Z'}";
          case "PUT /v1/channels/{name}" ->
              "{kind: webhook, people: [], config: {url: 'STUB/x', secret:" + " hook-key}}";
          case "PUT /v1/tools/{name}" ->
              "{kind: http, description: d, risk: read, config: {url: 'STUB/x'}}";
          case "POST /v1/tools/{name}/call" -> "{arguments: {}}";
          case "PUT /v1/mcp-servers/{name}" -> "{transport: http, url: 'STUB/x'}";
          case "POST /v1/mcp-servers/{name}/accept" -> "{}";
          case "PUT /v1/reservations/{name}" -> "{tools: [own]}";
          case "PUT /v1/secrets/{name}" -> "{value: own-value}";
          case "PUT /v1/providers/{name}" -> "{kind: openai, baseUrl: 'STUB/v1'}";
          case "POST /v1/providers/{name}/test" -> "{}";
          case "PUT /v1/openapi-services/{name}", "POST /v1/openapi-services/preview" ->
              OPENAPI_SERVICE;
          case "PUT /v1/model-routes/{name}" -> "{models: [{model: nowhere/m}]}";
          case "POST /a2a", "POST /a2a/{skill}" ->
              "{jsonrpc: '2.0', id: 1, method: GetExtendedAgentCard}";
          case "PUT /v1/toolsets/{name}" -> "{tools: [echo]}";
          case "POST /mcp",
              "POST /mcp/{server}",
              "POST /mcp/toolsets/{toolset}",
              "POST /jobs/{job}/mcp" ->
              "{jsonrpc: '2.0', id: 1, method: tools/list}";
          case "PUT /v1/crews/{name}/draft" ->
              "{process: swarm, members: [" + values.get("agents/name") + "]}";
          case "PUT /v1/agents/{name}", "PUT /v1/agents/{name}/draft" ->
              "{model: scripted/x, script: [{reply: x}]}";
          case "POST /v1/agents/{name}/tokens", "POST /v1/crews/{name}/tokens" ->
              "{onBehalfOf: kim}";
          case "POST /v1/agents/{name}/ag-ui", "POST /v1/crews/{name}/ag-ui" ->
              "{threadId: own, runId: own, messages: []}";
          case "POST /v1/agents/{name}/chat", "POST /v1/crews/{name}/chat" ->
              "{id: own, messages: [{id: own, role: user, parts: [{type: text, text: hello}]}]}";
          case "POST /v1/agents/{name}/sessions/{session}/waits/{waitId}/answer",
              "POST /v1/crews/{name}/sessions/{session}/waits/{waitId}/answer" ->
              "{confirmed: true}";
          case "POST /v1/agents/{name}/rollback" -> "{version: 1}";
          case "POST /v1/agents/{name}/sessions/{session}/messages",
              "POST /v1/crews/{name}/sessions/{session}/messages" ->
              "{content: hello}";
          case "POST /v1/agents/{name}/sessions/{session}/fork" -> "{session: own, through: none}";
          case "POST /v1/agents/{name}/sessions/{session}/rewind" -> "{through: none}";
          case "POST /v1/agents/{name}/sessions/{session}/mailbox" -> "{action: resume}";
          case "POST /v1/memory/{scope}", "POST /v1/runs/{id}/conversations/{conversation}" ->
              "{text: own}";
          case "PUT /v1/budgets/{name}" -> "{scope: 'tool:own', limits: {calls: 1}}";
          case "POST /v1/budgets/{name}/corrections" -> "{used: {calls: 0}, reason: why}";
          case "POST /v1/freezes" -> "{scope: 'tool:own', reason: why}";
          case "POST /v1/keys" -> "{principal: 'service:own'}";
          case "PUT /scim/v2/Users/{user}" -> "{userName: own}";
          case "PUT /scim/v2/Groups/{group}" -> "{displayName: own}";
          case "PATCH /scim/v2/Users/{user}", "PATCH /scim/v2/Groups/{group}" ->
              "{Operations: [{op: add, path: externalId, value: own}]}";
          case "POST /scim/v2/.search",
              "POST /scim/v2/Users/.search",
              "POST /scim/v2/Groups/.search" ->
              "{}";
          case "PUT /v1/me/connections/{server}" -> "{token: own-token}";
          case "POST /v1/me/connections/{server}/grants" ->
              "{agent: 'service:own', tools: [own], until: '2999-01-01T00:00:00Z'}";
          case "POST /v1/me/keys" -> "{name: own}";
          case "PUT /v1/teams/{name}" -> "{description: own}";
          case "POST /v1/revocations" -> "{principal: 'user:own'}";
          case "POST /v1/keys/{id}/rotate" -> "{overlap: PT1H}";
          case "PUT /v1/guardrails/{name}" ->
              "{tools: [own], checks: [{detector: words, any: [own], 'on': [result], action:"
                  + " flag}]}";
          case "POST /v1/incidents/search", "POST /v1/search" -> "{text: startedBy}";
          case "POST /v1/policies/replay" -> "{policies: []}";
          case "PUT /v1/taint-rules/{name}" -> "{onSteered: ask}";
          case "PUT /v1/access-settings" -> "{memberDefault: true}";
          case "PUT /v1/roles/{name}" -> "{permissions: ['tool:read']}";
          case "PUT /v1/policies/{name}" -> "{rules: [{effect: deny, tools: [own]}]}";
          case "POST /v1/policies/simulate" ->
              "{principal: 'user:x', tool: " + values.get("tools/name") + "}";
          default -> "";
        };
    return text.replace("STUB", stub);
  }

  /** An answer without what was sent, which may well be echoed. */
  String without(String answer) {
    String rest = answer;
    for (String value :
        values.values().stream()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList()) {
      rest = rest.replaceAll("(?<![a-z])" + Pattern.quote(value), "~");
    }
    return rest.replaceAll("\"run\":\"[0-9a-f-]{36}\"", "\"run\":\"?\"")
        // an approval's id begins with its run's
        .replaceAll("There is no run (~|[0-9a-f-]{36})", "There is no run ?");
  }

  static String json(String yaml) throws Exception {
    return yaml.isEmpty() ? "" : Json.MAPPER.writeValueAsString(Client.yaml(yaml));
  }
}
