package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JWSAlgorithm;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Calls every route of the OpenAPI document anonymously, as another tenant, without the permission,
 * with the permission in another namespace, and with only the permission that the refusal named. No
 * tenant may see another's data. A new route is called too, and fails until test data is seeded for
 * it.
 */
@Tag("slow")
class AuthorizationMatrixJourney {
  private static final LocalIssuer ACME = LocalIssuer.open();
  private static final LocalIssuer GLOBEX = LocalIssuer.open();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          LiveGateway.masterKey()
              + """
          signalbox.runtime.tokens {
            issuer { audiences = [signalbox], roles { claim = "/realm/groups", map { ops = admin, all = member } } }
            issuers = [{ issuer = "%s", tenant = acme }, { issuer = "%s", tenant = globex }]
          }
          signalbox.runtime.notifications {
            poll-interval = 100 ms, min-backoff = 50 ms, max-backoff = 100 ms, attempts = 2
          }
          signalbox.http { max-inline-bytes = 40 KiB, open-metrics = false }
          signalbox.agents.tools.secrets.values { hook-key = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw" }
          """
                  .formatted(ACME.name(), GLOBEX.name()));

  /** What is the same for everybody who has the permission in some namespace. */
  private static final Set<String> SHARED =
      Set.of(
          "POST /v1/workflows/check",
          "POST /v1/resources/check",
          "POST /v1/expressions",
          "GET /v1/searches",
          "PUT /v1/searches/{name}",
          "DELETE /v1/searches/{name}",
          "GET /v1/agents/{name}/sessions",
          "GET /v1/crews/{name}/sessions",
          "GET /v1/cluster",
          "GET /v1/tools",
          "GET /v1/tools/{name}",
          "GET /v1/agents",
          "GET /v1/agents/{name}",
          "POST /v1/agents/{name}/ag-ui",
          "GET /v1/agents/{name}/ag-ui/{session}",
          "POST /v1/agents/{name}/chat",
          "GET /v1/agents/{name}/chat/{session}",
          "GET /v1/agents/{name}/chat/{session}/stream",
          "GET /v1/agents/{name}/versions",
          "GET /v1/agents/{name}/versions/{version}",
          "GET /v1/agents/{name}/versions/{version}/diff",
          "GET /v1/references",
          "POST /v1/tools/{name}/call",
          "POST /v1/agents/{name}/sessions/{session}/messages",
          "POST /v1/agents/{name}/tokens",
          "GET /v1/grants",
          "GET /v1/grants/{name}",
          "GET /v1/blobs/{digest}",
          "GET /v1/models",
          "GET /v1/model/info",
          "GET /v1/key/info",
          "POST /v1/chat/completions",
          "POST /v1/responses",
          "POST /v1/embeddings",
          "POST /v1/completions",
          "POST /v1/moderations",
          "POST /v1/rerank",
          "POST /v1/images/generations",
          "POST /v1/images/edits",
          "POST /v1/audio/speech",
          "POST /v1/audio/transcriptions",
          "POST /v1/audio/translations",
          "GET /v1/responses",
          "POST /v1/messages",
          "POST /v1/messages/count_tokens",
          "GET /v1/models/{model}",
          "GET /v1beta/models",
          "GET /v1beta/models/{model}",
          "POST /v1beta/models/{model}",
          "POST /v1/models/{model}",
          "POST /mcp/{server}",
          "GET /mcp/{server}",
          "POST /mcp/toolsets/{toolset}",
          "GET /mcp/toolsets/{toolset}",
          "POST /mcp",
          "GET /mcp",
          "DELETE /mcp");

  /** They tell everybody with a credential what is theirs, which may be nothing. */
  private static final Set<String> EVERYBODYS =
      Set.of(
          "GET /v1/me",
          "GET /v1/usage",
          "GET /v1/actions",
          "GET /v1/model-calls",
          "GET /v1/threads",
          "POST /v1/search",
          "GET /v1/budgets",
          "GET /v1/me/clients",
          "GET /v1/me/choices",
          "GET /v1/me/readings",
          "GET /v1/me/keys",
          "GET /v1/me/connections",
          "GET /v1/me/connections/{server}/grants",
          "GET /v1/teams",
          "GET /v1/resources/kinds",
          "POST /v1/resources/check",
          "GET /v1/summary",
          "GET /v1/changes",
          "GET /v1/memory",
          "GET /v1/knowledge");

  /** Only for who runs the gateway, whatever the tenant. */
  private static final Set<String> OPERATORS =
      Set.of(
          "GET /metrics",
          "GET /v1/audit/checkpoint",
          "POST /v1/audit/keys",
          "GET /v1/cluster/database",
          "POST /v1/cluster/retention",
          "GET /v1/cluster/upgrade",
          "POST /v1/cluster/upgrade/finalize",
          "POST /v1/database-copy/resume",
          "POST /v1/cluster/members/{address}/drain");

  private final Client anybody = GATEWAY.client().as("");
  private final Client withoutRoles = anybody.as(ACME.token("nora"));
  private final Client member = anybody.as(ACME.token("mia", "all"));

  private record Route(String method, String pattern, boolean open) {
    /** Jobs and tasks are their caller's own, whatever anybody's rights. */
    boolean isPersonal() {
      return pattern.startsWith("/v1/me/keys")
          || pattern.startsWith("/v1/me/logins")
          || pattern.matches("/v1/me/connections.*|/connect/.*")
          || pattern.startsWith("/jobs")
          || pattern.startsWith("/v1/task")
          || pattern.startsWith("/a2a");
    }

    /** Returns the status of a permitted GET. On the Responses API it refuses the WebSocket. */
    int readStatus() {
      return switch (pattern) {
        case "/connect/{server}" -> 303;
        case "/v1/agents/{name}/chat/{session}/stream", "/v1/crews/{name}/chat/{session}/stream" ->
            204;
        case "/v1/connections/return/{server}" -> 403; // No consent has begun.
        default -> pattern.endsWith("/v1/responses") ? 426 : 200;
      };
    }

    @Override
    public String toString() {
      return method + " " + pattern;
    }
  }

  @AfterAll
  static void close() {
    ACME.close();
    GLOBEX.close();
  }

  @Test
  @Timeout(value = 12, unit = TimeUnit.MINUTES) // It sends thousands of requests, one at a time.
  void aTenantsDataIsNeverDisclosedToOthers() throws Exception {
    try (RecordingService outside = RecordingService.open()) {
      Client owner = anybody.as(ACME.token("ada", "ops"));
      TenantSeedData seeds = TenantSeedData.plant(owner, outside);
      List<Route> routes = routes();
      SoftAssertions soft = new SoftAssertions();
      for (Route route : routes) {
        nobody(soft, route, seeds);
      }
      Map<Route, String> permissions = new HashMap<>();
      for (Route route : routes) {
        withoutTheRight(soft, route, seeds, permissions);
      }
      elsewhere(soft, routes, seeds, owner);
      anotherTenant(soft, routes, seeds);
      for (Route route : routes) {
        if (route.method().equals("GET")
            && !route.open()
            && !route.pattern().equals("/v1/me/authorization")
            && !OPERATORS.contains(route.toString())
            && !route.pattern().startsWith("/mcp")
            && !route.pattern().equals("/v1/me/logins/{code}")) {
          soft.assertThat(ask(owner, route, seeds).status())
              .as("%s is there as before", route)
              .isEqualTo(route.readStatus());
        }
      }
      soft.assertAll();
      withJustTheRight(soft, routes, seeds, permissions, owner);
      soft.assertAll();
    }
  }

  private void nobody(SoftAssertions soft, Route route, TenantSeedData seeds) throws Exception {
    Client.Reply reply = ask(anybody, route, seeds);
    tellsNothing(soft, "nobody", route, seeds, reply);
    if (route.open()) {
      soft.assertThat(reply.status()).as("nobody: %s", route).isLessThan(500);
    } else {
      soft.assertThat(reply.status()).as("nobody: %s", route).isEqualTo(401);
      soft.assertThat(reply.header("WWW-Authenticate"))
          .as("nobody: %s", route)
          .startsWith("Bearer");
      Client.Reply wrong = ask(anybody.as("sbk_wrong"), route, seeds);
      soft.assertThat(wrong.status()).as("wrong key: %s", route).isEqualTo(401);
    }
  }

  private void withoutTheRight(
      SoftAssertions soft, Route route, TenantSeedData seeds, Map<Route, String> permissions)
      throws Exception {
    if (route.open()) {
      return;
    }
    Client.Reply reply = ask(withoutRoles, route, seeds);
    tellsNothing(soft, "without the right", route, seeds, reply);
    if (route
        .toString()
        .matches("(POST|DELETE) /v1/me/keys.*|GET /v1/teams/.*|.* /v1/me/logins/.*")) {
      soft.assertThat(reply.status()).as("only its own: %s", route).isIn(201, 404);
      return;
    }
    if (route
        .toString()
        .matches("GET /v1/(threads|budgets)/\\{\\w+}|.* /v1/me/(authorization|clients/.*)")) {
      soft.assertThat(reply.status()).as("only its own: %s", route).isEqualTo(404);
      return;
    }
    if (route.toString().matches("GET /v1/(runs|(agents|crews)/\\{name}/sessions)(/[^/]+)?")) {
      soft.assertThat(reply.status())
          .as("only its own: %s", route)
          .isEqualTo(route.pattern().endsWith("}") ? 404 : 200);
      return;
    }
    if (route
        .pattern()
        .matches("(/connect|/v1/me/connections|/v1/connections/return)/\\{server}")) {
      soft.assertThat(reply.status())
          .as("only its own: %s", route)
          .isEqualTo(route.method().equals("DELETE") ? 204 : route.readStatus());
      return;
    }
    if (route.toString().matches("(POST|DELETE) /v1/me/connections/.*/grants.*")) {
      soft.assertThat(reply.status()).as("only its own: %s", route).isEqualTo(404);
      return;
    }
    if (EVERYBODYS.contains(route.toString())) {
      soft.assertThat(reply.status()).as("without any right: %s", route).isEqualTo(200);
      return;
    }
    if (route.pattern().startsWith("/scim/")) {
      // A SCIM error names the permission only in its text.
      String needed =
          route.method().equals("GET") || route.pattern().endsWith(".search")
              ? "admin:scim:read"
              : "admin:scim:write";
      soft.assertThat(reply.json().path("detail").asText())
          .as("without the right: %s", route)
          .contains(needed);
      permissions.put(route, needed);
      return;
    }
    String rule = reply.status() == 403 ? reply.json().findPath("rule").asText() : "";
    soft.assertThat(rule)
        .as("without the right: %s %s", route, reply.response().body())
        .startsWith("permission:");
    if (rule.startsWith("permission:")) {
      permissions.put(route, rule.substring("permission:".length()));
      soft.assertThat(
              reply.json().path("detail").asText(reply.json().at("/error/message").asText()))
          .contains(permissions.get(route));
      if (rule.startsWith("permission:admin:")) {
        soft.assertThat(ask(member, route, seeds).status())
            .as("a member: %s", route)
            .isEqualTo(403);
      }
    }
  }

  /** Everything, but in another namespace. */
  private void elsewhere(
      SoftAssertions soft, List<Route> routes, TenantSeedData seeds, Client owner)
      throws Exception {
    owner
        .put(
            "/v1/roles/elsewhere",
            "bindings: [{namespace: elsewhere, permissions: ['*', 'admin:*']}]\n"
                + "members: ['user:nat']")
        .expect(201);
    Client nat = anybody.as(ACME.token("nat"));
    for (Route route : routes) {
      if (route.open() || SHARED.contains(route.toString()) || route.isPersonal()) {
        continue;
      }
      Client.Reply reply = ask(nat, route, seeds);
      tellsNothing(soft, "elsewhere", route, seeds, reply);
      boolean list = route.method().equals("GET") && !route.pattern().contains("{");
      // of a session that is the caller's own, and empty
      list |= route.pattern().endsWith("{session}/events");
      list |= route.pattern().matches("/v1/(incidents/)?search");
      soft.assertThat(
              reply.status() == 403 || reply.status() == 404 || (list && reply.status() == 200))
          .as("elsewhere: %s %s %s", route, reply.status(), reply.response().body())
          .isTrue();
    }
  }

  /** An administrator of another tenant cannot tell what is there from what is not. */
  private void anotherTenant(SoftAssertions soft, List<Route> routes, TenantSeedData seeds)
      throws Exception {
    Client stranger = anybody.as(GLOBEX.token("gus", "ops"));
    TenantSeedData ghosts = TenantSeedData.ghosts(seeds);
    for (Route route : routes) {
      Client.Reply reply = ask(stranger, route, seeds);
      Client.Reply ghost = ask(stranger, route, ghosts);
      tellsNothing(soft, "another tenant", route, seeds, reply);
      soft.assertThat(kind(reply))
          .as("another tenant: %s %s %s", route, reply.response().body(), ghost.response().body())
          .isEqualTo(kind(ghost))
          .isNotEqualTo(500);
      if (reply.status() >= 400) {
        soft.assertThat(seeds.without(reply.response().body()))
            .as("another tenant: %s", route)
            .isEqualTo(ghosts.without(ghost.response().body()));
      }
    }
  }

  /** Made or made again is the same to who asks about something else. */
  private static int kind(Client.Reply reply) {
    return reply.status() < 300 ? 200 : reply.status();
  }

  /** The refusal named a permission: with it alone the same request is not refused. */
  private void withJustTheRight(
      SoftAssertions soft,
      List<Route> routes,
      TenantSeedData seeds,
      Map<Route, String> permissions,
      Client owner)
      throws Exception {
    int number = 0;
    for (Route route : routes) {
      String permission = permissions.get(route);
      if (permission == null || OPERATORS.contains(route.toString())) {
        continue;
      }
      // A run's recording contains its model calls, which belong to threads.
      if (route.pattern().matches("/v1/runs/[^/]+/(recording|comparison)")) {
        permission += "', 'thread:read";
      }
      if (route.method().equals("PUT") && route.pattern().matches("/v1/(channels|hooks)/.*")) {
        permission += "', 'admin:secret:hook-key:use";
      }
      // Only a lead or an administrator adopts a schedule.
      if (route.pattern().endsWith("/adopt")) {
        permission += "', 'admin:role:write";
      }
      String who = "right" + number++;
      owner
          .put(
              "/v1/roles/" + who,
              "permissions: ['" + permission + "']\nmembers: ['user:" + who + "']")
          .expect(201);
      // Signing hundreds of tokens with RSA would take longer than the requests.
      Client holder = anybody.as(ACME.token(JWSAlgorithm.EdDSA, ACME.claims(who).build()));
      // Only an API key can be exchanged for a browser token.
      if (route.pattern().endsWith("{name}/tokens")) {
        holder = owner.keyFor("user:" + who, who);
      }
      Client.Reply reply = ask(holder, route, seeds);
      soft.assertThat(reply.status())
          .as("with the right: %s %s", route, reply.response().body())
          .isNotIn(401, 500, 503)
          .matches(status -> status != 403 || route.pattern().startsWith("/v1/approvals"));
      if (route.pattern().equals("/v1/runs/{id}/fork")) {
        // With other data, a fork also needs run:start.
        holder.post(seeds.path(route.pattern()), "{atSeq: 1, input: {}}").expect(403);
      }
      // A model is shown only to a caller that may also call it.
      if (route.method().equals("GET")
          && !route.pattern().startsWith("/mcp")
          && !route.pattern().endsWith("{model}")
          && !route.isPersonal()) {
        soft.assertThat(reply.status())
            .as("with the right: %s %s", route, reply.response().body())
            .isEqualTo(route.readStatus());
      }
    }
  }

  private static void tellsNothing(
      SoftAssertions soft, String who, Route route, TenantSeedData seeds, Client.Reply reply) {
    String all = seeds.without(reply.response().headers().map() + "\n" + reply.response().body());
    for (String telling : seeds.telling()) {
      soft.assertThat(all).as("%s: %s", who, route).doesNotContain(telling);
    }
  }

  private static Client.Reply ask(Client client, Route route, TenantSeedData seeds)
      throws Exception {
    String body = TenantSeedData.json(seeds.body(route.method(), route.pattern()));
    String[] headers = body.isEmpty() ? new String[0] : new String[] {"Content-Type", type(route)};
    return client.send(route.method(), seeds.path(route.pattern()), body, headers);
  }

  private static String type(Route route) {
    return route.pattern().equals("/v1/events")
        ? "application/cloudevents+json"
        : "application/json";
  }

  /** Those that only look come first, then those that change, then those that delete. */
  private List<Route> routes() throws Exception {
    JsonNode document = anybody.get("/openapi.json").expect(200).json();
    List<Route> routes = new ArrayList<>();
    document
        .path("paths")
        .properties()
        .forEach(
            path ->
                path.getValue()
                    .properties()
                    .forEach(
                        operation -> {
                          String method = operation.getKey().toUpperCase(java.util.Locale.ROOT);
                          if (Set.of("GET", "POST", "PUT", "DELETE", "PATCH").contains(method)) {
                            JsonNode security = operation.getValue().path("security");
                            routes.add(
                                new Route(
                                    method,
                                    path.getKey(),
                                    security.isArray() && security.isEmpty()));
                          }
                        }));
    assertThat(routes).hasSizeGreaterThan(90);
    routes.sort(
        Comparator.comparingInt(
            it -> List.of("GET", "PUT", "PATCH", "POST", "DELETE").indexOf(it.method())));
    return routes;
  }
}
