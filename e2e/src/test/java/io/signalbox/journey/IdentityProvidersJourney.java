package io.signalbox.journey;

import static io.signalbox.journey.OAuthTestClient.assertDeclined;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.Client.Reply;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.journey.StandInIdentityProvider.Vendor;
import io.signalbox.runtime.storage.Sql;
import java.net.URI;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests sign-in, provisioning and connections against the stand-in of each vendor. */
class IdentityProvidersJourney {
  private static final Map<Vendor, StandInIdentityProvider> PROVIDERS =
      Stream.of(Vendor.values())
          .collect(Collectors.toMap(Function.identity(), StandInIdentityProvider::new));

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          LiveGateway.masterKey()
              + """

          common { audiences = [signalbox], principal.claim = email, sign-in.client = console }
          grouped = ${common} {
            tenant = default, roles { claim = groups, map { staff = member } }
            sign-in.scopes = [openid, email, offline_access]
          }
          signalbox.runtime.tokens.issuers = [
            ${grouped} { issuer = "%s" }
            ${grouped} { issuer = "%s" }
            ${common} { issuer = "%s", tenants { claim = hd, map { "example.com" = default } } }
            ${common} { issuer = "%s", tenant = default }
          ]
          """
                  .formatted(Stream.of(Vendor.values()).map(it -> provider(it).url()).toArray()));

  private final Client admin = GATEWAY.client();
  private final Client anybody = admin.as("");

  private static StandInIdentityProvider provider(Vendor vendor) {
    return Objects.requireNonNull(PROVIDERS.get(vendor));
  }

  @BeforeAll
  static void defineTeams() throws Exception {
    Client admin = GATEWAY.client();
    admin
        .put(
            "/v1/teams/search",
            "{groups: [searchers], members: [user:google@example.com, user:slack@example.com]}")
        .expect(201);
    admin.put("/v1/teams/company", "{groups: [outer]}").expect(201);
  }

  @AfterAll
  static void close() {
    PROVIDERS.values().forEach(StandInIdentityProvider::close);
  }

  @ParameterizedTest
  @EnumSource
  void aPersonGetsTheirTeamAndAClientFollowsTheProvider(Vendor vendor) throws Exception {
    StandInIdentityProvider provider = provider(vendor);
    String person = name(vendor) + "@example.com";
    provider.groups.put(person, List.of("searchers", "staff"));
    String session = cookies(signIn(provider, person).expect(303));
    assertThat(teams(anybody.get("/v1/me", "Cookie", session))).containsExactly("search");

    OAuthTestClient client = OAuthTestClient.register(anybody, "none");
    String page =
        client
            .authorize()
            .expect(303)
            .header("Location")
            .replace("/authorize", "/v1/me/authorization");
    Reply allowed =
        anybody
            .post(page, "{}", "Cookie", session, "Origin", admin.gateway().toString())
            .expect(200);
    Reply back =
        anybody.get(
            provider.authorize(allowed.json().path("location").asText(), person),
            "Cookie",
            cookies(allowed));
    String code =
        LocalIssuer.form(URI.create(back.expect(303).header("Location")).getRawQuery())
            .getOrDefault("code", "");
    JsonNode tokens = client.redeem(code).expect(200).json();

    provider.fail("/token");
    client.refresh(tokens).expect(503);
    provider.recover();
    tokens = client.refresh(tokens).expect(200).json();
    provider.fail("/userinfo");
    tokens = client.refresh(tokens).expect(200).json();
    provider.recover();
    assertThat(teams(anybody.get("/v1/me", "Cookie", session))).containsExactly("search");
    provider.revokeGrants();
    assertDeclined(client.refresh(tokens));
  }

  @Test
  void userinfoMustAnswerAndNameTheSamePerson() throws Exception {
    StandInIdentityProvider okta = provider(Vendor.OKTA);
    okta.fail("/userinfo");
    signIn(okta, "ann@example.com").problem(503);
    okta.issuer
        .service()
        .on("/userinfo", _ -> Said.json(200, "{\"sub\": \"other\", \"groups\": [\"staff\"]}"));
    signIn(okta, "ann@example.com").problem(401);
    okta.recover();
  }

  @Test
  void googleAdmitsOnlyTheAccountsOfTheCompany() throws Exception {
    signIn(provider(Vendor.GOOGLE), "somebody@gmail.example").problem(401);
  }

  @ParameterizedTest
  @EnumSource
  void onlyADeadGrantEndsAConnection(Vendor vendor) throws Exception {
    StandInIdentityProvider provider = provider(vendor);
    String name = name(vendor);
    Client person = admin.keyFor("user:connected-" + name, "member");
    putTool(name, provider.url(), "").expect(201);
    person
        .get(
            provider.authorize(person.get("/connect/" + name).expect(303).header("Location"), "bo"))
        .expect(303);

    provider.expireAccessTokens();
    provider.fail("/token");
    assertThat(call(person, name).response().body())
        .containsAnyOf("internal_error", "temporarily_unavailable");
    provider.recover();
    assertThat(call(person, name).expect(200).response().body()).contains("\"bo\"");

    provider.revokeGrants();
    call(person, name).expect(202);
    assertThat(person.get("/v1/me/connections").json().findValuesAsText("state"))
        .contains("expired");
  }

  @Test
  void entraExchangesEachPersonsTokenOnTheirBehalf() throws Exception {
    StandInIdentityProvider entra = provider(Vendor.ENTRA);
    admin.put(
        "/v1/secrets/middle", "value: '{\"id\": \"console\", \"secret\": \"a-client-secret\"}'");
    admin
        .put(
            "/v1/tools/orders",
            "{kind: http, description: d, risk: read, config: {url: '%s/api', authentication: {user: {method: exchange, audience: 'api://orders', provider: {issuer: '%<s', client: {use: middle}}}}}}"
                .formatted(entra.url()))
        .expect(201);
    for (String name : List.of("cy", "di")) {
      Client person = admin.keyFor("user:" + name, "member");
      String consent = person.get("/connect/orders").expect(303).header("Location");
      person.get(entra.authorize(consent, name)).expect(303);
      entra.expireAccessTokens();
      assertThat(call(person, "orders").expect(200).response().body())
          .contains(name + " at api://orders/.default");
    }
  }

  @Test
  void metadataOfAnotherIssuerServesOnceThatIssuerIsNamed() throws Exception {
    try (RecordingService server = RecordingService.open();
        RecordingService other = RecordingService.open()) {
      Function<String, Said> metadata =
          token ->
              Said.json(
                  200,
                  """
              {"issuer": "%s/oauth", "authorization_endpoint": "%<s/authorize", "token_endpoint": "%s/token"}
              """
                      .formatted(other.url(), token));
      server.on("/.well-known/oauth-authorization-server", _ -> metadata.apply(other.url()));
      putTool("vendor", server.url(), "").expect(201);
      assertThat(admin.get("/connect/vendor").problem(409).toString()).contains("set issuer");

      putTool(
              "vendor",
              server.url(),
              ", resource: 'urn:api', issuer: '%s/oauth'".formatted(other.url()))
          .expect(201);
      assertThat(admin.get("/connect/vendor").expect(303).header("Location"))
          .startsWith(other.url() + "/authorize?")
          .contains("resource=urn%3Aapi");
      server.on("/.well-known/oauth-authorization-server", _ -> metadata.apply(server.url()));
      admin.get("/connect/vendor").problem(409);
    }
  }

  @Test
  void scimSuppliesTheGroupsAndRolesOfAnOverage() throws Exception {
    String person = "many@example.com";
    provider(Vendor.ENTRA)
        .groups
        .put(person, IntStream.range(0, 201).mapToObj(it -> "g" + it).toList());
    assertThat(me(person, 0).problem(401).toString()).contains("SCIM");
    String user = provision("Users", "{userName: %s}".formatted(person));
    provision(
        "Groups",
        "{displayName: staff, externalId: searchers, members: [{value: %s}]}".formatted(user));
    assertThat(teams(me(person, 1))).containsExactly("search");
    Eventually.get(
        "the audit entry",
        () -> admin.get("/v1/audit?limit=500").response().body(),
        it ->
            it.contains("\"name\":\"staff\"")
                && it.matches("(?s).*added.members[^}]*many@example.com.*"));
    assertThat(me(person, 1).json().path("roles").toString()).contains("member");
    scim(
            "DELETE",
            "/Groups/"
                + scim("GET", "/Groups?filter=externalId+eq+searchers", "")
                    .json()
                    .at("/Resources/0/id")
                    .asText(),
            "")
        .expect(204);
  }

  @ParameterizedTest
  @EnumSource(names = {"ENTRA", "OKTA"})
  void aNestedGroupCountsUntilScimRemovesThePerson(Vendor vendor) throws Exception {
    String person = "nested-" + name(vendor) + "@example.com";
    provider(Vendor.ENTRA).groups.put(person, List.of("inner", "outer"));
    String user = provision("Users", "{userName: %s}".formatted(person));
    String outer = provision("Groups", "{displayName: outer}");
    String inner = provision("Groups", "{displayName: inner}");
    assertThat(teams(me(person, 30))).containsExactly("company");
    changeMember(vendor, inner, user, "add");
    assertThat(teams(me(person, 31))).containsExactly("company");

    changeMember(vendor, inner, user, "remove");
    assertThat(admin.get("/v1/people/user:" + person).json().path("groups").toString())
        .isEqualTo("[\"outer\"]");
    assertThat(teams(me(person, 32))).containsExactly("company");

    changeMember(vendor, outer, user, "add");
    changeMember(vendor, outer, user, "remove");
    age("1 minute");
    assertThat(teams(me(person, -1))).as("The issuer may lag.").isEmpty();
    age("1 hour");
    assertThat(teams(me(person, -2))).containsExactly("company");
    scim("DELETE", "/Groups/" + outer, "").expect(204);
    scim("DELETE", "/Groups/" + inner, "").expect(204);
  }

  @Test
  void entraNamesAManagerWithoutItsSchema() throws Exception {
    String boss = provision("Users", "{userName: boss}");
    for (String operation :
        List.of("path: manager, value: [{value: %s}]", "value: {manager: %s}")) {
      String user = provision("Users", "{userName: report}");
      scim(
              "PATCH",
              "/Users/" + user,
              "Operations: [{op: Add, %s}]".formatted(operation.formatted(boss)))
          .expect(200);
      assertThat(
              scim("GET", "/Users?filter=manager+eq+" + boss, "")
                  .json()
                  .findValuesAsText("userName"))
          .containsExactly("report");
      scim("DELETE", "/Users/" + user, "").expect(204);
    }
  }

  private void changeMember(Vendor vendor, String group, String user, String operation)
      throws Exception {
    String form =
        vendor == Vendor.OKTA && operation.equals("remove")
            ? "Operations: [{op: %s, path: 'members[value eq \"%s\"]'}]"
            : "Operations: [{op: %s, path: members, value: [{value: %s}]}]";
    scim("PATCH", "/Groups/" + group, form.formatted(operation, user)).expect(200);
  }

  private static void age(String interval) throws Exception {
    String sql = "update scim_removal set removed_at = removed_at - ?::interval";
    GATEWAY.database().database().callBlocking(it -> Sql.update(it, sql, interval));
  }

  /** The token has the media type's full name, which RFC 9068 allows. */
  private Reply me(String person, int ageInSeconds) throws Exception {
    StandInIdentityProvider entra = provider(Vendor.ENTRA);
    Date issued = Date.from(Instant.now().minusSeconds(ageInSeconds));
    return admin
        .as(entra.issuer.tokenOfType("application/at+jwt", entra.claims(person).issueTime(issued)))
        .get("/v1/me");
  }

  private Reply signIn(StandInIdentityProvider provider, String person) throws Exception {
    Reply sent = anybody.get("/v1/session/start?issuer=" + provider.url()).expect(303);
    assertThat(sent.header("Location")).doesNotContain("prompt=");
    return anybody.get(
        provider.authorize(sent.header("Location"), person), "Cookie", cookies(sent));
  }

  private Reply putTool(String name, String url, String more) throws Exception {
    admin.put(
        "/v1/secrets/client-" + name,
        "value: '{\"id\": \"console\", \"secret\": \"a-client-secret\"}'");
    return admin.put(
        "/v1/tools/" + name,
        "{kind: http, description: d, risk: read, config: {url: '%s/api', authentication: {user: {method: oauth, client: {use: client-%s}%s}}}}"
            .formatted(url, name, more));
  }

  private static Reply call(Client person, String tool) throws Exception {
    return person.post("/v1/tools/" + tool + "/call", "arguments: {}");
  }

  private Reply scim(String method, String path, String yaml) throws Exception {
    return admin.send(
        method,
        "/scim/v2" + path,
        TenantSeedData.json(yaml),
        "Content-Type",
        "application/scim+json");
  }

  private String provision(String type, String yaml) throws Exception {
    return scim("POST", "/" + type, yaml).expect(201).json().path("id").asText();
  }

  private static List<String> teams(Reply me) throws Exception {
    return me.expect(200).json().path("teams").findValuesAsText("name");
  }

  private static String name(Vendor vendor) {
    return vendor.name().toLowerCase(Locale.ROOT);
  }

  private static String cookies(Reply reply) {
    return reply.response().headers().allValues("Set-Cookie").stream()
        .map(it -> it.split(";", 2)[0])
        .collect(Collectors.joining("; "));
  }
}
